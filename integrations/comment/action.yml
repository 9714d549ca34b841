name: hotslot comment
description: >-
  Post the summary from an earlier job's hotslot action as a pull request comment. Use it in a job that checks out and
  runs nothing, so that the test under review never meets a token that can write.

inputs:
  artifact:
    description: Name of the artifact that holds the reports.
    default: hotslot-reports
  token:
    description: Token with write access to pull requests.
    default: ${{ github.token }}

runs:
  using: composite
  steps:
    - uses: actions/download-artifact@v4
      continue-on-error: true # The comment then says that the check did not finish.
      with:
        name: ${{ inputs.artifact }}
        path: ${{ runner.temp }}/hotslot-${{ inputs.artifact }}

    - name: Comment on the pull request
      shell: bash
      env:
        HOTSLOT_COMMENT_TOKEN: ${{ inputs.token }}
        HOTSLOT_COMMENT_KEY: ${{ github.workflow }} ${{ github.job }} ${{ inputs.artifact }}
        HOTSLOT_PULL_REQUEST: ${{ github.event.pull_request.number }}
        HOTSLOT_REPORTS: ${{ runner.temp }}/hotslot-${{ inputs.artifact }}
      run: bash "$GITHUB_ACTION_PATH/post" "$HOTSLOT_REPORTS/summary.md"
