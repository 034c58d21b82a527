# Runs `cargo xtask test all` each day, on request, and before a release.
name: All tests

on:
  schedule:
    - cron: "23 3 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  all:
    # The image has Chrome and Firefox.
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          cache: all
          npm-locks: "**/package-lock.json"
      # The image's own kubectl follows the newest Kubernetes release.
      - name: Install kubectl of the simulated version
        run: |
          curl -fsSL --retry 3 -o "$RUNNER_TEMP/kubectl" \
            https://dl.k8s.io/release/v1.36.2/bin/linux/amd64/kubectl
          chmod +x "$RUNNER_TEMP/kubectl"
          echo "KUBECTL=$RUNNER_TEMP/kubectl" >> "$GITHUB_ENV"
      - name: Install WebKitGTK, and the Korean fonts that the layout tests need
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends webkit2gtk-driver xvfb fonts-noto-cjk
      - name: Print the command with its seed, and run it
        run: |
          tests=(env "ORRERY_FIRST_SEED=$SEED" "PROPTEST_RNG_SEED=$SEED" cargo xtask test all)
          echo "${tests[*]}" | tee -a "$GITHUB_STEP_SUMMARY"
          "${tests[@]}"
        env:
          CHROME: /usr/bin/google-chrome
          # Only the daily run tries new seeds. A re-run keeps its ID, so it repeats a failure.
          SEED: ${{ github.event_name == 'schedule' && github.run_id || 0 }}
