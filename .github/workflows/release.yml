# Puts the packages of a tag on its release page. `cargo xtask package` makes the same ones on any machine.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      all: true
  # The page is built once, so that every program has the same one inside.
  page:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: cargo xtask build
      - uses: actions/upload-artifact@v4
        with:
          name: page
          path: dist
  packages:
    needs: page
    strategy:
      matrix:
        include:
          # Linux gives all packages, the others only their program.
          - { os: ubuntu-latest, files: "lightcone-*" }
          - { os: macos-latest, files: "*-apple-darwin.tar.gz" }
          - { os: macos-15-intel, files: "*-apple-darwin.tar.gz" }
          - { os: windows-latest, files: "*-windows-*.tar.gz" }
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: page
          path: dist
      - run: cargo xtask package --no-build
      - name: Try the program
        run: target/release/lightcone save raft --until 1s -o target/run.html
        shell: bash
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.os }}
          path: target/packages/${{ matrix.files }}
          if-no-files-found: error
  release:
    needs: [test, packages]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: packages-*
          merge-multiple: true
      - run: sha256sum lightcone-* > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --generate-notes lightcone-* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
