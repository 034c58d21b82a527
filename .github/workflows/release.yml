# Attaches the page (as a zip, as one HTML file and as an npm package) and the command to the
# release of a tag.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          # A tag cannot read another tag's cache. The tests on main build the same page.
          cache: test
      - run: cargo xtask build --single-file
      - run: cargo xtask package
      - name: Zip the page
        working-directory: dist
        run: zip -qr "../target/orrery-$GITHUB_REF_NAME.zip" .
      - name: Create the release
        run: >-
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          "target/orrery-$GITHUB_REF_NAME.zip" target/single/orrery.html target/npm/*.tgz
        env:
          GH_TOKEN: ${{ github.token }}

  command:
    needs: release
    strategy:
      fail-fast: false
      matrix:
        include:
          # An older system, because the command needs a C library at least as new as its builder's.
          - { os: ubuntu-22.04, name: linux-x86_64, file: orrery }
          - { os: ubuntu-22.04-arm, name: linux-aarch64, file: orrery }
          - { os: macos-15, name: macos-aarch64, file: orrery }
          - { os: macos-15-intel, name: macos-x86_64, file: orrery }
          - { os: windows-2025, name: windows-x86_64, file: orrery.exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      # The engine compiles text files in, so their line endings must be the same everywhere.
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v7
      - name: Build with the Rust version of Cargo.toml
        run: |
          version="$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)"
          rustup toolchain install "$version" --profile minimal
          cargo "+$version" build --release --locked --bin orrery
      - name: Run it once
        run: target/release/orrery check examples/fragile.yaml --only crash --seeds 2
      - name: Attach it
        run: |
          tar -czf "orrery-$NAME.tar.gz" LICENSE -C target/release "$FILE"
          gh release upload "$GITHUB_REF_NAME" "orrery-$NAME.tar.gz"
        env:
          NAME: ${{ matrix.name }}
          FILE: ${{ matrix.file }}
          GH_TOKEN: ${{ github.token }}
