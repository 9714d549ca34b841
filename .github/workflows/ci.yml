name: CI

on:
  push:
    branches: [main]
  pull_request:
  # Scheduled and manual runs check the whole of each corpus, and others check a sample.
  # Vulnerabilities are also found in code that has not changed.
  schedule:
    - cron: "17 4 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      matrix: ${{ steps.list.outputs.matrix }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        run: echo "matrix=$(.ci/run --matrix)" >>"$GITHUB_OUTPUT"

  step:
    name: ${{ matrix.steps }}
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        steps: ${{ fromJSON(needs.plan.outputs.matrix) }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # .ci/run expects root on Debian. buildah, Slurm and real-time priority need the privileges.
    container:
      image: golang:1
      options: --privileged --init
    env:
      GOCACHE: /go/cache
      LEVEL: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--full' || '' }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - id: go
        run: echo "version=$(go env GOVERSION)" >>"$GITHUB_OUTPUT"
      # The steps compile different packages with different flags, so each has its own cache.
      - uses: actions/cache@v4
        with:
          path: |
            /go/cache
            /go/pkg/mod
          key: ${{ steps.go.outputs.version }}-${{ matrix.steps }}-${{ hashFiles('**/go.sum', '.ci/run') }}
          restore-keys: ${{ steps.go.outputs.version }}-${{ matrix.steps }}-
      # Go cannot tell that a real server has changed, so do not reuse the results of tests.
      - run: go clean -testcache
      - run: .ci/run ${{ env.LEVEL }} ${{ matrix.steps }}

  # A branch rule can require this one job, whatever the steps are.
  checks:
    if: always() # A skipped job would count as a success.
    needs: [step, quick]
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - run: test '${{ needs.step.result }}' = success
      - run: test '${{ needs.quick.result }}' = success

  # The README's two commands, on the systems that .ci/run does not support.
  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: stable
      - run: go run ./cmd/simulate run scenarios/hot-counter.toml --out out
      - run: go test ./...

  govulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: stable
      - run: make vulncheck
