#!/usr/bin/env bash
# The main step of action.yml. It passes on the exit code of `orrery check` as an output, so that
# the findings are uploaded before the job fails.
set -euo pipefail

# Prints the first parent of HEAD, which a shallow clone hides from HEAD^.
first_parent() {
  git cat-file commit HEAD | sed -n '2s/^parent //p'
}

# Fetches a commit unless the clone has it. A full clone stays full, to keep its merge bases.
fetch() {
  local flags=(--quiet --no-tags)
  if git cat-file -e "$1^{commit}" 2> /dev/null; then return 0; fi
  if [[ $(git rev-parse --is-shallow-repository) == true ]]; then flags+=(--depth=1); fi
  git fetch "${flags[@]}" origin "$1"
}

# Prints the commit before a push. GitHub sends zeros for a new branch or tag.
before_push() {
  if [[ $BEFORE_SHA =~ ^0*$ ]]; then
    first_parent
  elif fetch "$BEFORE_SHA" 2> /dev/null; then
    echo "$BEFORE_SHA"
  else
    echo "The commit before the push could not be fetched, so only the last commit is tested." >&2
    first_parent
  fi
}

# Prints the commit that this event changes, or nothing if the event has none.
base_commit() {
  local base
  if [[ $GITHUB_EVENT_NAME == merge_group ]]; then
    base=$BASE_SHA
  elif [[ $GITHUB_EVENT_NAME == push ]]; then
    base=$(before_push) || return 1
  elif [[ $GITHUB_EVENT_NAME != pull_request ]]; then
    return 0
  elif [[ $(git rev-parse HEAD) == "$GITHUB_SHA" ]]; then
    # HEAD is GitHub's merge commit.
    base=$(first_parent)
  else
    base=$(git merge-base "$BASE_SHA" HEAD) || return 1
  fi
  if [[ -n $base ]]; then fetch "$base" && echo "$base"; fi
}

# Adds each line of a text to the arguments.
add_lines() {
  local line
  while read -r line; do
    if [[ -n $line ]]; then args+=("$line"); fi
  done <<< "$1"
}

# Adds the input `args`. Only a line such as `--fail-on error` is split, by xargs, which honors
# quotes and expands nothing. So `--set=a=b c` stays one argument.
add_args() {
  local line
  while read -r line; do
    if [[ $line =~ ^(--[a-z-]+|-[a-zA-Z])[[:blank:]] ]]; then
      line=$(xargs printf '%s\n' <<< "$line") || return 1
    fi
    add_lines "$line"
  done <<< "$INPUT_ARGS"
}

check() {
  local since=$INPUT_SINCE
  if [[ -z $since ]] && ! since=$(base_commit); then
    echo "The clone lacks the base commit. Give actions/checkout 'fetch-depth: 0'." >&2
    return 2
  fi
  args=(check)
  if [[ -n $since && $since != none ]]; then args+=("--since=$since"); fi
  if ! add_args; then
    echo "A line of 'args' has an unmatched quote." >&2
    return 2
  fi
  args+=(--output=markdown "--sarif-file=$out/report.sarif" --)
  add_lines "$INPUT_PATHS"
  "${INPUT_COMMAND:-$RUNNER_TEMP/orrery/bin/orrery}" "${args[@]}"
}

out=$(mktemp -d "$RUNNER_TEMP/orrery-report.XXXXXXXX")
code=0
check > "$out/report.md" 2> "$out/errors" || code=$?
if [[ -s $out/errors ]]; then
  # Indented lines are a code block, which no text can close.
  printf '\nMessages from the check:\n\n' >> "$out/report.md"
  head -c 4000 "$out/errors" | tr '\r' ' ' | sed 's/^/    /' >> "$out/report.md"
fi
cat "$out/report.md" >> "$GITHUB_STEP_SUMMARY"

# The report quotes the pull request's files, which must not become workflow commands.
token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
printf '::stop-commands::%s\n%s\n::%s::\n' "$token" "$(cat "$out/report.md")" "$token"

{
  echo "exit-code=$code"
  echo "markdown=$out/report.md"
  if [[ -s $out/report.sarif ]]; then echo "sarif=$out/report.sarif"; fi
} >> "$GITHUB_OUTPUT"
