name: Set up Rust and Node.js
description: Installs the toolchains that `cargo xtask` needs, and restores the build's caches.

inputs:
  cache:
    description: >-
      The cache to use, `test` or `page`. A cache is written once, so a job that builds only the
      page must not write the one for the tests.
    required: true

runs:
  using: composite
  steps:
    - name: Install the Rust version of Cargo.toml
      shell: bash
      run: |
        version="$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)"
        rustup toolchain install "$version" --profile minimal \
          --component clippy,rustfmt --target wasm32-unknown-unknown
        rustup default "$version"
    # The key includes the compiler's version, so this comes after the toolchain.
    - uses: Swatinem/rust-cache@v2
      with:
        # xtask builds wasm-bindgen into this directory, and again whenever its wrapper changes.
        cache-directories: ~/.cache/orrery
        shared-key: ${{ inputs.cache }}-${{ hashFiles('xtask/bindgen/src/**') }}
        # Every branch and tag can read main's cache, and caches of their own would evict it.
        save-if: ${{ github.ref == 'refs/heads/main' }}
    - uses: actions/setup-node@v7
      with:
        # The oldest version that xtask supports. The actions themselves do not run on it.
        node-version: 20
        cache: npm
        cache-dependency-path: ${{ inputs.cache == 'page' && 'editor' || '**' }}/package-lock.json
