name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - os: ubuntu-latest
            install: sudo apt-get update && sudo apt-get install --yes etcd-client
          - os: macos-latest
            install: brew install etcd
          # Every default step except the one with real clients.
          - os: windows-latest
            steps: format build doctests native ui e2e page
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/rust
      - if: matrix.install
        run: ${{ matrix.install }}
      - run: cargo xtask test ${{ matrix.steps }}

  dependencies:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: EmbarkStudios/cargo-deny-action@v2
