# Builds, runs and packs the `orrery` command for each system. Every change goes through the same
# steps as a release, so a release is never the first to try them.
name: Build the command

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: command-${{ github.ref }}
  cancel-in-progress: true

jobs:
  build:
    # A fork that only hosts the page needs no builds of the command.
    if: ${{ !github.event.repository.fork || github.ref != 'refs/heads/main' }}
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          # musl is linked statically, so the command does not depend on the system's C library.
          - { name: linux-x86_64, os: ubuntu-24.04, target: x86_64-unknown-linux-musl }
          - { name: linux-aarch64, os: ubuntu-24.04-arm, target: aarch64-unknown-linux-musl }
          - { name: macos-aarch64, os: macos-26, target: aarch64-apple-darwin }
          - { name: macos-x86_64, os: macos-26-intel, target: x86_64-apple-darwin }
          - { name: windows-x86_64, os: windows-2025, target: x86_64-pc-windows-msvc, suffix: .exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    env:
      ARCHIVE: orrery-${{ matrix.name }}.tar.gz
      PROGRAM: orrery${{ matrix.suffix }}
      TRIPLE: ${{ matrix.target }}
      # Without this, the command would need VCRUNTIME140.dll.
      CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -Ctarget-feature=+crt-static
      MACOSX_DEPLOYMENT_TARGET: "11.0"
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          cache: command-${{ matrix.name }}
          target: ${{ matrix.target }}
      - name: Install musl's C compiler, for ring and mimalloc
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends musl-tools
          echo TARGET_CC=musl-gcc >> "$GITHUB_ENV"
      - run: cargo build --release --locked --bin orrery --target "$TRIPLE"
        env:
          # `orrery init` names the action of this repository.
          ORRERY_REPOSITORY: ${{ github.repository }}
      - name: Pack the command with its license and notices
        run: |
          mkdir -p target/archive
          cp "target/$TRIPLE/release/$PROGRAM" LICENSE target/archive
          cargo xtask notices target/archive/NOTICES.txt
          if [ "$RUNNER_OS" = Linux ]; then
            { printf '\nmusl\n\n'; cat /usr/share/doc/musl/copyright; } >> target/archive/NOTICES.txt
          fi
          tar -czf "$ARCHIVE" -C target/archive "$PROGRAM" LICENSE NOTICES.txt
      - name: Run the command from the archive
        run: |
          mkdir unpacked
          tar -xzf "$ARCHIVE" -C unpacked
          version="$("unpacked/$PROGRAM" --version)"
          echo "$version"
          if [ "$GITHUB_REF_TYPE" = tag ] && [ "$version" != "orrery ${GITHUB_REF_NAME#v}" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the command is $version."
            exit 1
          fi
          "unpacked/$PROGRAM" check examples/fragile.yaml --only crash --seeds 2
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: ${{ env.ARCHIVE }}
          if-no-files-found: error
          retention-days: 7
