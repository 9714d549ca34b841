version: "2"

run:
  build-tags: [e2e]

formatters:
  enable: [gofmt, golines]
  settings:
    golines:
      max-len: 120
      tab-len: 4
      reformat-tags: false

linters:
  default: none
  enable:
    - depguard
    - forbidigo
    - funlen
    - govet
    - ineffassign
    - lll
    - misspell
    - revive
    - staticcheck
    - unused
  settings:
    # "make lint" also checks the import order in docs/design/architecture.md. These rules forbid
    # imports that the order alone would allow.
    depguard:
      rules:
        simulator:
          files: ["**/sim/**", "!$test"]
          list-mode: strict
          allow: [$gostd, hotslot/sim]
          deny: &nondeterministic
            - { pkg: math/rand, desc: draw from a named sim.Stream }
            - { pkg: crypto/rand, desc: draw from a named sim.Stream }
            - { pkg: hash/maphash, desc: its seed differs between processes }
            - { pkg: log, desc: the simulation reports through its result }
        single-goroutine:
          files: ["**/sim/**", "!$test"]
          deny:
            - { pkg: sync, desc: a run is a single goroutine }
        state-machines:
          files:
            - "**/sim/{gossip,migration,replication,keyspace,sentinel}/*.go"
            - "!$test"
          list-mode: strict
          allow:
            [$gostd, hotslot/sim$, hotslot/sim/slots, hotslot/sim/wire, hotslot/sim/replication, hotslot/sim/resp, hotslot/sim/versions]
        clients:
          files: ["**/sim/{client,cache,proxy}/*.go", "!$test"]
          deny:
            - { pkg: hotslot/sim/node, desc: clients learn about nodes only from replies }
            - { pkg: hotslot/sim/gossip, desc: clients learn about nodes only from replies }
        checker:
          files: ["**/sim/**", "!**/sim/cluster/*.go", "!$test"]
          deny:
            - { pkg: hotslot/sim/checker, desc: code that changes the cluster must not depend on its observer }
        workloads:
          files: ["**/workloads/**", "!$test"]
          list-mode: strict
          allow: [$gostd, hotslot/sim$, hotslot/sim/slots, hotslot/sim/wire, hotslot/sim/queue, hotslot/workloads]
          deny: *nondeterministic
        leaves:
          files: ["**/result/*.go", "**/scenarios/*.go", "!$test"]
          list-mode: lax
          allow: [hotslot/internal/metric, hotslot/internal/patch, hotslot/internal/resource]
          deny:
            - { pkg: hotslot, desc: "results and scenario files depend only on metrics, patches and resources" }
        reports:
          files: ["**/reports/**", "!$test"]
          list-mode: lax
          allow: [hotslot/internal/text, hotslot/internal/metric, hotslot/internal/rule]
          deny:
            - { pkg: hotslot/internal, desc: reports are rendered from a result alone }
            - { pkg: hotslot/sim, desc: reports are rendered from a result alone }
            - { pkg: hotslot/workloads, desc: reports are rendered from a result alone }
        evidence:
          files: ["**/internal/live/evidence/*.go", "!$test"]
          deny:
            - { pkg: hotslot/internal/scenario, desc: evidence is what was measured and knows no scenario }
            - { pkg: hotslot/internal/run/experiment, desc: evidence is what was measured and knows no run }
    forbidigo:
      forbid:
        - pattern: ^time\.(Now|Since|Until|Sleep|After|AfterFunc|Tick|NewTicker|NewTimer)$
          msg: use the scheduler's virtual time
        - pattern: ^math\.(A?(?i:sin|cos|tan)h?|Atan2|Sincos|Cbrt|Erf\w*|Exp\w*|Log(10|1p|2)?|Pow|Hypot|Gamma|Lgamma)$
          msg: the last bit differs between architectures; use the equivalent in package sim
    funlen:
      lines: 80
      statements: -1
    lll:
      line-length: 120
      tab-width: 4
    misspell:
      locale: US
    staticcheck:
      checks: [all, -QF*, -ST1003] # QF* are refactoring hints, and names follow Redis
    revive:
      rules:
        - name: exported
          arguments: [disableStutteringCheck]
        - name: package-comments
        - name: receiver-naming
  exclusions:
    rules:
      - path-except: ^(sim|workloads)/
        linters: [forbidigo]
      - source: '[` ]toml:"' # Go cannot wrap a struct tag, and a setting's tag holds its description
        linters: [lll]
      - path: _test\.go$
        linters: [forbidigo, funlen, misspell] # tests contain deliberate typos

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
