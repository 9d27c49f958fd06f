# Runs the checks for a change. The pages workflow calls it for main. The nightly and release workflows call it for more checks.
name: test
on:
  pull_request:
  workflow_call:
    inputs:
      arguments:
        description: The arguments of .ci/run
        type: string
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}-${{ inputs.arguments }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.arguments && 240 || 90 }}
    # As root on Debian, xtask installs the browsers and tools itself. The version is fixed, because each Rust brings more lints.
    container:
      image: rust:1.100-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v6
      # Debian's node is too old.
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # The checkout belongs to another user, and the tests install from it with git.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ inputs.arguments }}
