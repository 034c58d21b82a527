name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

# GitHub sets CI, so a missing program or font fails a job. Third-party test data is not in the
# repository, so the summary lists the tests that need it as skipped. A fork that only hosts the page
# runs no tests for its main branch.
jobs:
  native:
    if: ${{ !github.event.repository.fork || github.ref != 'refs/heads/main' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          cache: native
          npm-locks: "**/package-lock.json"
      # The image's own kubectl follows the newest Kubernetes release.
      - name: Install kubectl of the simulated version
        run: |
          curl -fsSL --retry 3 -o "$RUNNER_TEMP/kubectl" \
            https://dl.k8s.io/release/v1.36.2/bin/linux/amd64/kubectl
          chmod +x "$RUNNER_TEMP/kubectl"
          echo "KUBECTL=$RUNNER_TEMP/kubectl" >> "$GITHUB_ENV"
      - run: cargo xtask test lint native

  browser:
    if: ${{ !github.event.repository.fork || github.ref != 'refs/heads/main' }}
    # The image has Chrome.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          cache: browser
          npm-locks: "**/package-lock.json"
      - name: Install the Korean fonts that the layout tests need
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends fonts-noto-cjk
      - run: cargo xtask test wasm replay size e2e
        env:
          CHROME: /usr/bin/google-chrome
