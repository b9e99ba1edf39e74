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

  data:
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/nightly
      argument: data

  packages:
    needs: [gate, data]
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/release
      argument: ${{ github.ref_name }}
