name: Orrery check
description: Simulates what a pull request does to the users of your Kubernetes workloads.

inputs:
  paths:
    description: >-
      What to test, one path on each line. The default is the paths of orrery.yaml, or else the
      working directory.
    default: ""
  args:
    description: >-
      Further arguments of `orrery check`. A line that starts with a flag and a space, such as
      `--fail-on error`, is split at unquoted spaces. Any other line is one argument.
    default: ""
  since:
    description: >-
      The Git ref of the old version, or `none` to test the new version alone. The default is the
      base of the pull request or the merge group, the commit before a push, and `none` for other
      events.
    default: ""
  upload-sarif:
    description: Whether to upload the findings to code scanning.
    default: "true"
  category:
    description: The category in code scanning. Give each use of the action its own.
    default: orrery
  command:
    description: The path of an installed `orrery`. Without it, the action installs its own version.
    default: ""

outputs:
  exit-code:
    description: 1 with findings, or else 2 if something could not be tested, or else 0.
    value: ${{ steps.check.outputs.exit-code }}
  markdown:
    description: The path of the report in Markdown.
    value: ${{ steps.check.outputs.markdown }}
  sarif:
    description: The path of the report in SARIF; empty if no test ran.
    value: ${{ steps.check.outputs.sarif }}

runs:
  using: composite
  steps:
    - id: install
      if: inputs.command == ''
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.github/install.sh"
      env:
        ACTION_REF: ${{ github.action_ref }}
        ACTION_REPOSITORY: ${{ github.action_repository }}
    # `hashFiles` cannot see the action's folder, and its ref may be a branch that moves.
    - id: source
      if: steps.install.outputs.build == 'true'
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        hash="$(find Cargo.* build.rs crates examples src -type f | LC_ALL=C sort |
          git hash-object --stdin-paths | git hash-object --stdin)"
        echo "key=orrery-${ImageOS:-$RUNNER_OS}-$RUNNER_ARCH-$hash" >> "$GITHUB_OUTPUT"
    - id: cache
      if: steps.install.outputs.build == 'true'
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/orrery/bin
        key: ${{ steps.source.outputs.key }}
    - name: Build Orrery
      if: steps.install.outputs.build == 'true' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: |
        echo "::notice::Building Orrery takes about 28 CPU-minutes. Later runs use the cache." \
          "To skip the build, use the action at the tag of a release."
        cd "$GITHUB_ACTION_PATH"
        version="$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)"
        rustup toolchain install "$version" --profile minimal --no-self-update
        cargo "+$version" install --locked --force --path . --root "$RUNNER_TEMP/orrery"
    # The cache is saved before the check, because a finding fails the job.
    - if: steps.install.outputs.build == 'true' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/orrery/bin
        key: ${{ steps.source.outputs.key }}
    - id: check
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.github/check.sh"
      env:
        INPUT_ARGS: ${{ inputs.args }}
        INPUT_COMMAND: ${{ inputs.command }}
        INPUT_PATHS: ${{ inputs.paths }}
        INPUT_SINCE: ${{ inputs.since }}
        BASE_SHA: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}
        BEFORE_SHA: ${{ github.event.before }}
    # A repository without code scanning refuses the upload, which must not decide the result.
    - if: inputs.upload-sarif == 'true' && steps.check.outputs.sarif != ''
      continue-on-error: true
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ steps.check.outputs.sarif }}
        category: ${{ inputs.category }}
    - name: Exit as the check did
      shell: bash
      run: exit "$EXIT_CODE"
      env:
        EXIT_CODE: ${{ steps.check.outputs.exit-code }}
