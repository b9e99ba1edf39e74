# Runs one script of .ci as root on Debian, which those scripts expect.
name: debian

on:
  workflow_call:
    inputs:
      script:
        type: string
        required: true
      argument:
        type: string
        default: ''

permissions:
  contents: read

jobs:
  script:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      # Debian 12, whose etcd is 3.4, with Node and git.
      image: node:26-bookworm
      # Tests make namespaces, loop devices and overlays, and wait until orphaned processes are reaped.
      options: --privileged --init --shm-size 4g --volume /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          # Tests build earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - name: Let root use the runner's checkout
        run: git config --system --add safe.directory '*'
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - if: inputs.script == '.ci/nightly'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # A cgroup that holds processes delegates nothing, so those of this container move one level down.
      - if: inputs.script == '.ci/nightly'
        name: Delegate a cgroup to the machines of the tests
        # Without it, only the tests that boot machines fail.
        continue-on-error: true
        run: |
          cd /sys/fs/cgroup
          mkdir job machines
          xargs -r -n 1 <cgroup.procs >job/cgroup.procs || :
          for group in . machines; do
            echo '+cpu +cpuset +memory +pids' >"$group/cgroup.subtree_control"
          done
          echo "MACHINES_CGROUP=$PWD/machines" >>"$GITHUB_ENV"
      - name: ${{ inputs.script }} ${{ inputs.argument }}
        env:
          SCRIPT: ${{ inputs.script }}
          ARGUMENT: ${{ inputs.argument }}
          LANG: C.UTF-8
        run: |
          "$SCRIPT" ${ARGUMENT:+"$ARGUMENT"}
      - if: inputs.script == '.ci/release'
        uses: actions/upload-artifact@v6
        with:
          name: fireweed-${{ inputs.argument }}
          path: .fireweed/packages
          include-hidden-files: true
          if-no-files-found: error
          compression-level: 0
      - if: failure() && inputs.argument == 'fuzz'
        uses: actions/upload-artifact@v6
        with:
          name: fuzz-findings
          path: |
            .fireweed/fuzz/*/findings
            .fireweed/fuzz/*/log
          include-hidden-files: true
