name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    strategy:
      fail-fast: false
      matrix:
        area:
          - rules
          - formats
          - server
          - durability
          - cluster
          - tools
          - stores
          - backup
          - restore
          - undo
          - recovery
          - guards
          - operation
          - manual
          - packages
          - rollout
          - kubeadm
          - chart
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/nightly
      argument: ${{ matrix.area }}

  fuzz:
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/nightly
      argument: fuzz
