# Attaches the page as a zip, as one HTML file and as an npm package to the release of a tag.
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
