name: hotslot
description: Simulate Redis and Valkey Cluster scenarios, check their thresholds, and compare them with the base branch.
branding:
  icon: activity
  color: red

inputs:
  scenarios:
    description: Scenario files or glob patterns, separated by spaces or one per line.
    required: true
  base:
    description: >-
      Branch or commit to compare with. By default, GitHub's merge of a pull request is compared with the commit that
      it was merged into. An empty string only runs the scenarios.
    default: ${{ github.event.pull_request.base.sha }}
  max-regression:
    description: How much worse than in the base a metric may get.
    default: 5%
  fail-on-warnings:
    description: Whether a warning, such as an undeclared key pattern or a loosened threshold, fails the build.
    default: "false"
  max-time:
    description: Time after which the check fails, including the test command.
    default: 30m
  max-memory:
    description: Memory at which the check fails, such as 4GB. The default is 80% of the runner's.
    default: ""
  test-command:
    description: >-
      Shell command whose traffic is recorded, both in the pull request and in a fresh copy of its base. It could steal
      this job's token, so the action then posts no comment. Use integrations/comment in another job for that.
    default: ""
  server:
    description: URL of the server, or of one node of the cluster, that the test command uses.
    default: redis://localhost:6379
  recording:
    description: Path at which the scenarios expect the recording.
    default: traffic.csv
  artifact:
    description: Name of the artifact that holds the reports. An empty string disables the upload.
    default: hotslot-reports
  token:
    description: Token for the pull request comment, which needs write access to pull requests. An empty string disables the comment.
    default: ${{ github.token }}
  binary:
    description: Path to an installed simulate command. By default, the action builds and caches its own version.
    default: ""

outputs:
  reports:
    description: Directory that holds summary.md and the reports.
    value: ${{ steps.check.outputs.reports }}

runs:
  using: composite
  steps:
    # The action's ref may be a branch, and hashFiles reads only the workspace.
    - name: Identify the source of simulate
      id: source
      if: inputs.binary == ''
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        hash=$(find go.* ./*.go cmd internal reports result scenarios sim workloads -type f -print0 |
          LC_ALL=C sort -z | xargs -0 git hash-object | git hash-object --stdin)
        echo "hash=$hash" >>"$GITHUB_OUTPUT"

    - id: cache
      if: inputs.binary == ''
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/simulate
        key: hotslot-${{ runner.os }}-${{ runner.arch }}-${{ steps.source.outputs.hash }}

    # setup-go would replace the Go of the test and of all later steps. The job's own can download a newer toolchain.
    - name: Look for Go
      id: go
      if: inputs.binary == '' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: |
        GOTOOLCHAIN=auto go list -C "$GITHUB_ACTION_PATH" -buildvcs=false ./cmd/simulate ||
          echo missing=true >>"$GITHUB_OUTPUT"

    - if: steps.go.outputs.missing == 'true'
      uses: actions/setup-go@v6
      with:
        go-version-file: ${{ github.action_path }}/go.mod
        cache: false

    - name: Build simulate
      if: inputs.binary == '' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: GOTOOLCHAIN=auto go build -C "$GITHUB_ACTION_PATH" -buildvcs=false -o "$RUNNER_TEMP/simulate" ./cmd/simulate

    # Save it now, because the scenarios may fail the job.
    - if: inputs.binary == '' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v4
      with:
        path: ${{ runner.temp }}/simulate
        key: ${{ steps.cache.outputs.cache-primary-key }}

    - name: Check the scenarios
      id: check
      shell: bash
      env:
        HOTSLOT_SCENARIOS: ${{ inputs.scenarios }}
        HOTSLOT_BASE: ${{ inputs.base }}
        HOTSLOT_DEFAULT_BASE: ${{ github.event.pull_request.base.sha }}
        HOTSLOT_MAX_REGRESSION: ${{ inputs.max-regression }}
        HOTSLOT_FAIL_ON_WARNINGS: ${{ inputs.fail-on-warnings }}
        HOTSLOT_MAX_TIME: ${{ inputs.max-time }}
        HOTSLOT_MAX_MEMORY: ${{ inputs.max-memory }}
        HOTSLOT_TEST_COMMAND: ${{ inputs.test-command }}
        HOTSLOT_SERVER: ${{ inputs.server }}
        HOTSLOT_RECORDING: ${{ inputs.recording }}
        HOTSLOT_BINARY: ${{ inputs.binary }}
      run: |
        # A commit cannot have planted anything in a new directory outside the checkout.
        reports=$(mktemp -d "$RUNNER_TEMP/hotslot.XXXXXX")
        echo "reports=$reports" >>"$GITHUB_OUTPUT"
        trap 'cat "$reports/summary.md" >>"$GITHUB_STEP_SUMMARY" || true' EXIT
        # The event's base can be older than the first parent of GitHub's merge. Only cat-file shows that at depth 1.
        if [[ $HOTSLOT_BASE == "$HOTSLOT_DEFAULT_BASE" && $GITHUB_REF == refs/pull/*/merge ]] &&
          git merge-base --is-ancestor "$GITHUB_SHA" HEAD 2>/dev/null; then
          HOTSLOT_BASE=$(git cat-file commit "$GITHUB_SHA" | sed -n '2s/^parent //p')
        fi
        if [[ $HOTSLOT_SCENARIOS == *$'\n'?* ]]; then IFS=$'\n'; fi
        read -rd '' -a args <<<"$HOTSLOT_SCENARIOS" || true
        if [[ -n $HOTSLOT_TEST_COMMAND ]]; then
          args+=(--server "$HOTSLOT_SERVER" --recording "$HOTSLOT_RECORDING" -- bash -eo pipefail -c "$HOTSLOT_TEST_COMMAND")
        fi
        "${HOTSLOT_BINARY:-$RUNNER_TEMP/simulate}" compare --base "${HOTSLOT_BASE:-none}" --format github --out "$reports" \
          --max-regression "$HOTSLOT_MAX_REGRESSION" --fail-on-warnings="$HOTSLOT_FAIL_ON_WARNINGS" \
          --max-time "$HOTSLOT_MAX_TIME" ${HOTSLOT_MAX_MEMORY:+"--max-memory=$HOTSLOT_MAX_MEMORY"} "${args[@]}"

    - name: Comment on the pull request
      if: ${{ !cancelled() && inputs.test-command == '' }}
      shell: bash
      env:
        HOTSLOT_COMMENT_TOKEN: ${{ inputs.token }}
        HOTSLOT_COMMENT_KEY: ${{ github.workflow }} ${{ github.job }} ${{ inputs.artifact }}
        HOTSLOT_PULL_REQUEST: ${{ github.event.pull_request.number }}
        HOTSLOT_REPORTS: ${{ steps.check.outputs.reports }}
      run: bash "$GITHUB_ACTION_PATH/integrations/comment/post" "$HOTSLOT_REPORTS/summary.md"

    - if: ${{ !cancelled() && inputs.artifact != '' && steps.check.outputs.reports != '' }}
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.check.outputs.reports }}
        if-no-files-found: ignore
