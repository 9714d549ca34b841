# Development tasks. None of them needs root. Run "make help" for a list.

# Tools on the PATH are used as they are; otherwise Go builds a pinned version.
tool = $(if $(shell command -v $(1)),$(1),go run $(2))
GOLANGCI_LINT ?= $(call tool,golangci-lint,github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.12.2)
GORELEASER ?= $(call tool,goreleaser,github.com/goreleaser/goreleaser/v2@v2.17.0)
ACTIONLINT ?= $(call tool,actionlint,github.com/rhysd/actionlint/cmd/actionlint@v1.7.12)
GOVULNCHECK ?= $(call tool,govulncheck,golang.org/x/vuln/cmd/govulncheck@v1.11.0)

# The linter's cache records absolute paths, so checkouts cannot share it.
export GOLANGCI_LINT_CACHE := $(CURDIR)/bin/.lint-cache

# $(call dev,NAME) builds a tool of the dev module and runs it in this directory.
dev = go build -C dev -o ../bin/$(1) ./$(1) && bin/$(1)

FUZZTIME ?= 5m

# The profile for optimized builds, or "off". It is not named default.pgo, which would slow down every first build.
export PGO ?= cmd/simulate/release.pgo

.PHONY: help build build-pgo test test-slow test-full race fmt lint cross-check cross-build vulncheck generate scenarios site site-test validate conform counts swarm scoreboard realbench advice-check import-check release-check java-check client-check review-check review-accuracy determinism page-test fuzz bench pgo dist snapshot slurm-check e2e module-path

help: ## List the targets
	@sed -nE 's/^([a-z0-9-]+):.*## /\1\t/p' Makefile | expand -t 17

build: ## Build ./simulate
	go build -o simulate ./cmd/simulate

build-pgo: ## Build ./simulate with profile-guided optimization, as a release is
	go build -pgo=$(PGO) -o simulate ./cmd/simulate

test: ## Run the quick tier of the Go tests, including those of the developer tools
	go test ./...
	go test -C dev ./...

test-slow: ## Run the quick and the slow tier of the Go tests in one pass, with a sample of each corpus
	HOTSLOT_SLOW=1 go test -timeout 30m ./...
	HOTSLOT_SLOW=1 go test -C dev -timeout 30m ./...

test-full: ## Run all Go tests, with the whole of each corpus
	HOTSLOT_FULL=1 go test -timeout 30m ./...
	HOTSLOT_FULL=1 go test -C dev -timeout 30m ./...

race: ## Run the tests of concurrent code under the race detector
	CGO_ENABLED=1 go test -race -vet=off \
		-run '^Test(Determinism|Interrupted.*|Panic|SharedKeys|ReplayIsTheSameForAllRuns|CapacityInterrupted)$$' \
		./internal/run/experiment ./internal/run/integration ./internal/run/lab ./internal/search/capacity

fmt: ## Format the Go code, and wrap its lines at 120 columns
	$(GOLANGCI_LINT) fmt
	cd dev && $(GOLANGCI_LINT) fmt

lint: ## Run golangci-lint, and check the import order and go.mod
	$(call dev,importorder) docs/design/architecture.md
	cd dev && $(GOLANGCI_LINT) run ../... ./...
	go mod tidy -diff
	go mod tidy -C dev -diff

cross-check: ## Type-check the code for Windows and macOS, which takes seconds
	$(call dev,crosscheck) windows darwin

cross-build: ## Compile and link the code for Windows and macOS, which takes minutes the first time
	GOOS=windows GOARCH=amd64 go build ./...
	GOOS=darwin GOARCH=arm64 go build ./...

vulncheck: ## Check the dependencies for known vulnerabilities (needs access to vuln.go.dev)
	$(GOVULNCHECK) ./...

generate: ## Update the page bundle, the generated docs and the golden files
	go generate ./reports/...
	HOTSLOT_FULL=1 go test -timeout 30m $$(go list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' ./... | awk '/testutil\/golden/ {print $$1}') -rewrite
	go test -C dev ./counts -run TestSample -rewrite

scenarios: build ## Check the thresholds of every shipped scenario
	HOTSLOT_FULL=1 .ci/run-scenarios ./simulate

site: build bin/zensical ## Build the web site in out/site (needs Python 3.11 and Node), or only some reports, as in: make site EXAMPLES=hot-counter
	rm -rf out/site
	cd dev/site/search && npm ci --no-audit --no-fund --ignore-scripts
	cd reports/page && npm ci --no-audit --no-fund
	$(call dev,site) -zensical bin/zensical/bin/zensical -release "$(RELEASE)" -out out/site $(EXAMPLES)

bin/zensical: dev/site/requirements.txt
	python3 -m venv --clear $@
	$@/bin/pip install --quiet --disable-pip-version-check --no-compile --requirement $< || { rm -rf $@; exit 1; }

site-test: site ## Test the web site (needs Node and Chromium); HOTSLOT_ALL_PAGES=1 checks the accessibility of every page
	cd reports/page && SIMULATE="$(CURDIR)/simulate" npm run test:site

validate: ## Compare the simulator with measurements of real servers, as in: make validate FLAGS='-out out/validation'
	$(call dev,validate) $(FLAGS)

conform: ## Compare failover and migration with real clusters (needs redis-server and nft), as in: make conform FLAGS='-random 20'
	$(call dev,conform) $(FLAGS)

counts: ## Compare bytes, memory and errors with real clusters (needs redis-server), as in: make counts FLAGS='-random 100 -list'
	$(call dev,counts) $(FLAGS)

swarm: ## Check invariants on random scenarios, as in: make swarm FLAGS='-seeds 5000'
	$(call dev,swarm) $(FLAGS)

scoreboard: ## Score the answers to generated faults, as in: make scoreboard FLAGS='-seeds 1000 -shrink 3'
	$(call dev,scoreboard) $(FLAGS)

realbench: ## Measure real servers (needs redis-server), as in: make realbench FLAGS='-config commands'
	$(call dev,realbench) $(FLAGS)

advice-check: ## Compare advice with real servers (needs redis-server), as in: make advice-check FLAGS='-config advice/hot-*'
	$(call dev,realbench) -config advice $(FLAGS)

import-check: ## Compare advice on live imports with real servers and libraries (needs redis-server and Node)
	cd dev/realbench/libraries && npm ci --no-audit --no-fund --ignore-scripts
	$(call dev,realbench) -config libraries $(FLAGS)

release-check: ## Run the noisy CPU measurements on real servers that precede a release (needs redis-server and Node)
	.ci/check-real-servers

java-check: ## Measure Lettuce or Redisson (needs redis-server and Maven), as in: make java-check FLAGS='-config lettuce/7.7/defaults/killed -trials 3'
	cd dev/realbench/lettuce && mvn -q -P 6.8 && mvn -q -P 7.7 && javac -cp 'target/6.8/*' -d target Load.java
	cd dev/realbench/redisson && mvn -q -P 3.52 && mvn -q -P 4.7 && javac -cp 'target/3.52/*' -d target Load.java
	$(call dev,realbench) $(FLAGS)

client-check: ## Connect real client libraries to a served cluster (needs Node, and redis-py in PYTHON or python3)
	cd dev/e2e/clients && npm ci --no-audit --no-fund --ignore-scripts
	go test -C dev -tags e2e -count=1 -run '^TestClientLibraries$$' ./e2e

review-check: ## Repeat the reviews of generated questions with plain runs, as in: make review-check SEEDS=100-299
	HOTSLOT_FULL=1 HOTSLOT_SEEDS=$(or $(SEEDS),0-29) go test -v -count=1 -timeout 0 -run '^TestAnswersHoldInPlainRuns$$' ./internal/search/review

review-accuracy: ## Compare reviews with a grid of plain runs, as in: make review-accuracy SEEDS=100-129
	HOTSLOT_FULL=1 HOTSLOT_SEEDS=$(or $(SEEDS),0-29) go test -v -count=1 -timeout 0 -run '^TestAgainstGrid$$' ./internal/search/review

determinism: build ## Compare results on amd64, arm64 and wasm (needs QEMU, Node and unzip)
	.ci/check-determinism ./simulate

page-test: build ## Lint and test the HTML report (needs Node and Chromium)
	cd reports/page && npm ci --no-audit --no-fund && SIMULATE="$(CURDIR)/simulate" npm test

fuzz: ## Run each fuzz target for FUZZTIME
	.ci/fuzz $(FUZZTIME)

bench: ## Run the simulator's benchmarks
	go test -pgo=$(PGO) -run=- -bench=. -skip=Production -benchtime=3x ./cmd/simulate
	go test -pgo=$(PGO) -run=- -bench=Production -benchtime=1x ./cmd/simulate
	go test -run=- -bench=. -benchtime=1x ./internal/search/gate

pgo: ## Record a new profile for profile-guided optimization
	.ci/update-pgo

dist: ## Build the tagged release for all platforms in dist (needs Linux and buildah); make site RELEASE=dist offers it
	$(GORELEASER) release --clean --skip=publish

snapshot: ## Build the release archive and the container image for this machine in dist (needs buildah on Linux)
	sed -e "s/goos: \[.*/goos: [$$(go env GOOS)]/" -e "s/goarch: \[.*/goarch: [$$(go env GOARCH)]/" .goreleaser.yaml | \
		$(GORELEASER) release --snapshot --clean --config -

slurm-check: build ## Check that a Slurm job array merges to the result of one run (needs slurmctld, slurmd and munge)
	.ci/check-slurm ./simulate

e2e: snapshot ## Test the release and the CI integrations (needs redis-server, curl and jq)
	ACTIONLINT="$(ACTIONLINT)" go test -C dev -tags e2e -count=1 -skip '^TestClientLibraries$$' ./e2e

module-path: ## Change the module path, as in: make module-path MODULE=HOST/OWNER/hotslot
	.ci/set-module-path "$(MODULE)"
	.ci/update-pgo
