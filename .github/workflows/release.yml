# Publishes a tag's release, with the command and the page (as a zip, as one HTML file and as an
# npm package). If a test or a build fails, nothing is published.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  tests:
    uses: ./.github/workflows/all.yml

  command:
    uses: ./.github/workflows/command.yml

  page:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          # A tag cannot read another tag's cache. The browser tests on main build the same page.
          cache: browser
          npm-locks: "**/package-lock.json"
      - run: cargo xtask build --single-file
      - run: cargo xtask package
      # The copy fails if the npm package's version differs from the tag.
      - name: Collect the files
        run: |
          mkdir files
          cp target/single/orrery.html "target/npm/orrery-playground-${GITHUB_REF_NAME#v}.tgz" files
          cd dist
          zip -qr "../files/orrery-$GITHUB_REF_NAME.zip" .
      - uses: actions/upload-artifact@v7
        with:
          name: page
          path: files
          if-no-files-found: error
          retention-days: 7

  publish:
    needs: [tests, command, page]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    env:
      GH_REPO: ${{ github.repository }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          path: files
          merge-multiple: true
      - name: Write the checksums, which the action verifies
        working-directory: files
        run: sha256sum -- orrery* > SHA256SUMS
      - name: Create a draft with every file
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes files/*
      - name: Publish the draft
        run: gh release edit "$GITHUB_REF_NAME" --draft=false
