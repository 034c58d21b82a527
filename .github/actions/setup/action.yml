name: Set up Rust and Node.js
description: Installs the toolchains that `cargo xtask` needs.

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
    - uses: actions/setup-node@v4
      with:
        node-version: 20
