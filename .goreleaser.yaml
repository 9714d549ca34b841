# Release builds. "make dist" builds for all platforms, and "make snapshot" for this machine. Neither publishes.
version: 2
project_name: hotslot

before:
  hooks:
    # Embed the browser engine, so that HTML reports are interactive without Go.
    - go generate ./cmd/simulate
    - .ci/completions

builds:
  - main: ./cmd/simulate
    binary: simulate
    env: [CGO_ENABLED=0]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    tags: [release]
    flags: [-trimpath, '-pgo={{ envOrDefault "PGO" "cmd/simulate/release.pgo" }}']
    ldflags:
      - -s -w -X {{ .ModulePath }}/internal/run/experiment.release=v{{ .Version }}
    mod_timestamp: "{{ .CommitTimestamp }}"
    hooks:
      post: .ci/build-image "{{ .Path }}" {{ .Os }} {{ .Arch }} {{ .Version }}

archives:
  - formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    files: [LICENSE, README.md, CHANGELOG.md, completions/*]

checksum:
  name_template: checksums.txt
  extra_files: [glob: dist/*.image.tar]

release:
  extra_files: [glob: dist/*.image.tar]

snapshot:
  version_template: 0.0.0-snapshot

# Release notes are written by hand in CHANGELOG.md.
changelog:
  disable: true
