# Runs the slow tests and browser tests that a landing leaves out. Publishing does not wait for it.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      arguments: --full
