name: Rust
description: Installs the compiler that CI's lints and LLVM passes are written for, and cargo-binstall for xtask's tools.
runs:
  using: composite
  steps:
    - run: |
        version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
        rustup toolchain install "$version" --profile minimal --no-self-update
        rustup default "$version"
      shell: bash
    - uses: Swatinem/rust-cache@v2
    - uses: taiki-e/install-action@v2
      with:
        tool: cargo-binstall
