# GitLab CI template for hotslot. See docs/guides/ci.md.
#
# Set these variables in your .gitlab-ci.yml:
#
#   HOTSLOT_PROJECT    path of your copy of hotslot on this server, which is also the project of the include
#   HOTSLOT_VERSION    tag or full commit hash, which is also the ref of the include
#   HOTSLOT_SCENARIOS  scenario files or glob patterns, such as capacity/*.toml
#
# To record an application's test, add its server to the services of the hotslot job,
# install its tools in before_script, and set:
#
#   HOTSLOT_TEST_COMMAND  shell command that runs the test
#   HOTSLOT_SERVER        URL of the test server, such as redis://redis:6379
#   HOTSLOT_RECORDING     path at which the scenarios expect the recording (default: traffic.csv)
#
# These are optional, and set the flags of "simulate compare" that have the same names:
#
#   HOTSLOT_BASE, HOTSLOT_MAX_REGRESSION, HOTSLOT_FAIL_ON_WARNINGS, HOTSLOT_MAX_TIME, HOTSLOT_MAX_MEMORY
#
# To get the summary as a merge request comment, define the masked variable HOTSLOT_COMMENT_TOKEN with the
# environment scope "hotslot-comment". It is a project access token with the Reporter role and the "api" scope.

# This job has no checkout and runs no code under review, so all merge requests can share what it caches.
hotslot-build:
  image: golang:1
  needs: []
  rules:
    - if: $CI_MERGE_REQUEST_IID
  inherit:
    default: [tags]
  variables:
    GIT_STRATEGY: empty
    CGO_ENABLED: "0" # The check may run in another image.
  cache:
    key: hotslot-build-$HOTSLOT_VERSION
    paths: [.hotslot/bin]
  script:
    - ': "${HOTSLOT_PROJECT:?}" "${HOTSLOT_VERSION:?}"'
    - source_dir=$(mktemp -d)
    - git init --quiet "$source_dir"
    # A helper keeps the token off the command line and the disk.
    - |
      helper='!f() { echo username=gitlab-ci-token; echo "password=$CI_JOB_TOKEN"; }; f'
      if ! git -C "$source_dir" -c credential.helper= -c "credential.helper=$helper" \
        ${CI_SERVER_TLS_CA_FILE:+-c "http.sslCAInfo=$CI_SERVER_TLS_CA_FILE"} \
        fetch --quiet --depth 1 -- "$CI_SERVER_URL/$HOTSLOT_PROJECT.git" "$HOTSLOT_VERSION"; then
        echo "Cannot fetch $HOTSLOT_VERSION from $HOTSLOT_PROJECT. It must be a tag or a full commit hash," \
          "and the job token allowlist of that project must include $CI_PROJECT_PATH." >&2
        exit 2
      fi
    - |
      wanted="$(uname -m) $(git -C "$source_dir" rev-parse FETCH_HEAD)"
      if [ "$(cat .hotslot/bin/source 2>/dev/null)" != "$wanted" ]; then
        git -C "$source_dir" checkout --quiet FETCH_HEAD
        go build -C "$source_dir" -trimpath -o "$PWD/.hotslot/bin/simulate" ./cmd/simulate
        echo "$wanted" >.hotslot/bin/source
      fi
  artifacts:
    paths: [.hotslot/bin]
    expire_in: 1 day

hotslot:
  image: golang:1
  needs: [hotslot-build]
  rules:
    - if: $CI_MERGE_REQUEST_IID
  variables:
    HOTSLOT_CACHE: $CI_PROJECT_DIR/.hotslot/results
  cache:
    # The cached results are trusted, so merge requests must not share them.
    key: hotslot-$CI_MERGE_REQUEST_IID
    paths: [.hotslot/results]
    when: on_success # A job that refuses a planted cache must not save it for the next push.
  hooks:
    # This runs before any code of the merge request, including the commands in before_script.
    pre_get_sources_script:
      - &refuse_token |
        if [ -n "$HOTSLOT_COMMENT_TOKEN" ]; then
          echo "The code under review could steal HOTSLOT_COMMENT_TOKEN. Set its environment scope to hotslot-comment." >&2
          exit 2
        fi
  script:
    - *refuse_token # Older runners ignore hooks.
    # GitLab restores files only inside the checkout, where a commit could plant a program or results.
    - planted=$(git ls-files -- ':(icase).hotslot')
    - if [ -n "$planted" ]; then echo "Remove .hotslot from the repository." >&2; exit 2; fi
    - |
      separators=$IFS
      if [[ ${HOTSLOT_SCENARIOS:?} == *$'\n'?* ]]; then separators=$'\n'; fi
      IFS=$separators read -rd '' -a args <<<"$HOTSLOT_SCENARIOS" || true
      if [[ -n $HOTSLOT_TEST_COMMAND ]]; then
        args+=(--server "${HOTSLOT_SERVER:-redis://localhost:6379}" --recording "${HOTSLOT_RECORDING:-traffic.csv}")
        args+=(-- bash -eo pipefail -c "$HOTSLOT_TEST_COMMAND")
      fi
      if [[ -n $CI_MERGE_REQUEST_TARGET_BRANCH_SHA ]]; then # Merged results and merge trains have merged into this.
        base=$CI_MERGE_REQUEST_TARGET_BRANCH_SHA
      elif [[ -n $CI_PROJECT_ID && $CI_PROJECT_ID == "$CI_MERGE_REQUEST_PROJECT_ID" ]]; then
        # GitLab's diff base is only one of the merge bases, so the check gets the branch, and fetches it anew.
        base=origin/$CI_MERGE_REQUEST_TARGET_BRANCH_NAME
        git update-ref -d "refs/remotes/$base"
      else # In a fork's own pipeline, origin is the fork.
        base=${CI_MERGE_REQUEST_DIFF_BASE_SHA:-none}
      fi
      .hotslot/bin/simulate compare --base "${HOTSLOT_BASE:-$base}" --out hotslot-reports \
        --max-regression "${HOTSLOT_MAX_REGRESSION:-5%}" --fail-on-warnings="${HOTSLOT_FAIL_ON_WARNINGS:-false}" \
        --max-time "${HOTSLOT_MAX_TIME:-30m}" ${HOTSLOT_MAX_MEMORY:+"--max-memory=$HOTSLOT_MAX_MEMORY"} "${args[@]}"
  after_script:
    # GitLab uploads only paths inside the checkout, where a commit could plant a summary, even if script never ran.
    - if git ls-files -- ':(icase)hotslot-reports' | grep -q .; then rm -rf hotslot-reports; fi
  artifacts:
    when: always
    paths: [hotslot-reports]
    reports:
      junit: hotslot-reports/junit.xml

# This job has the token, so it has no checkout, and inherits no script or cache.
hotslot-comment:
  image: alpine:3
  stage: .post
  needs: [hotslot]
  rules:
    - if: $CI_MERGE_REQUEST_IID
      when: always
  allow_failure: true
  environment: { name: hotslot-comment, action: prepare }
  inherit:
    default: [tags]
  variables:
    GIT_STRATEGY: empty
  script:
    - if [ -z "$HOTSLOT_COMMENT_TOKEN" ]; then echo "HOTSLOT_COMMENT_TOKEN is not set, so there is no comment."; exit 0; fi
    - command -v curl >/dev/null && command -v jq >/dev/null || apk add --quiet curl jq
    # The test under review may have written the summary. It must not be a link, and no line may start with a slash,
    # which GitLab would run as a quick action. Without a summary, an earlier "Passed" must not remain.
    - |
      body=$(mktemp) summary=hotslot-reports/summary.md
      printf '<!-- hotslot -->\n\n' >"$body"
      if [ -f "$summary" ] && [ ! -L "$summary" ] && [ ! -L hotslot-reports ]; then
        head -c 500000 "$summary" | tr -d '\r\000' | sed 's,^\([[:space:]]*\)/,\1\\/,' >>"$body"
      else
        echo '## Failed: the check did not finish. See the job log' >>"$body"
      fi
    # Anyone can copy the marker, so the author of the earlier comment must match too.
    - |
      api() { printf 'PRIVATE-TOKEN: %s' "$HOTSLOT_COMMENT_TOKEN" | curl -fsS --max-time 30 --header @- "$@"; }
      notes=$CI_API_V4_URL/projects/$CI_MERGE_REQUEST_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes
      user=$(api "$CI_API_V4_URL/user") reply=$(mktemp) page=1
      while :; do
        api --output "$reply" "$notes?sort=asc&per_page=100&page=$page"
        id=$(jq --argjson user "$user" \
          'first(.[] | select(.author.id == $user.id and (.body | startswith("<!-- hotslot -->"))).id)' "$reply")
        if [ -n "$id" ] || [ "$(jq length "$reply")" -lt 100 ]; then break; fi
        page=$((page + 1))
      done
      api ${id:+--request PUT} --data-urlencode "body@$body" --output "$reply" "$notes${id:+/$id}"
