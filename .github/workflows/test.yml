# Runs the checks for a change. The pages workflow calls it for main, and the release workflow to run every check.
name: test
on:
  pull_request:
  workflow_call:
    inputs:
      all:
        type: boolean
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.all && 240 || 90 }}
    # As root on Debian, xtask installs the browsers and tools itself. The version is fixed, because each Rust brings more lints.
    container:
      image: rust:1.95-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v6
      # Debian's node is too old.
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      # The checkout belongs to another user, and the tests install from it with git.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ inputs.all && '--all install' || '' }}
