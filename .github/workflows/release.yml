name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/run

  scenarios:
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/nightly
      argument: release

  packages:
    needs: [gate, scenarios]
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/release
      argument: ${{ github.ref_name }}
