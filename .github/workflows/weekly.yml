---
# Runs `molecule test` on containers, with the newest Docker Engine and upstream's images.
# It shows when a release of Docker or of an image breaks the collection.
name: Newest Docker

on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency: newest-docker

jobs:
  molecule:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    defaults:
      run:
        shell: bash  # named, so that it has pipefail
    env:
      MONSTERSTACK_LAB_DRIVER: containers
      MONSTERSTACK_LAB_ENGINE: docker-ce
      NO_COLOR: "1"
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-python@v7
        with: {python-version-file: .python-version}
      # The nodes share the runner's kernel, and cannot raise its limits.
      - name: Prepare the kernel
        run: |
          modules=(overlay br_netfilter vxlan ip_vs ip_vs_rr xt_ipvs)
          if ! sudo modprobe --all "${modules[@]}"; then
            sudo apt-get update
            sudo apt-get install --yes "linux-modules-extra-$(uname -r)"
            sudo modprobe --all "${modules[@]}"
          fi
          sudo sysctl fs.inotify.max_user_instances=1024
      - name: Install the locked test tools
        run: |
          source bin/lib.sh
          ensure_venv dev
          echo "$VIRTUAL_ENV/bin" >>"$GITHUB_PATH"
      # The nodes stay for the next step. GitHub discards them with the runner.
      - name: Test
        timeout-minutes: 75
        run: |
          mkdir -p artifacts
          molecule test --destroy never 2>&1 | tee artifacts/molecule.log
      - name: Collect the nodes' versions and logs
        if: always()
        timeout-minutes: 5
        run: |
          mkdir -p artifacts/nodes
          { uname -a; df -h; docker version; docker images --digests; sudo dmesg; } >artifacts/nodes/runner.log 2>&1 || true
          for node in m1 w1 w2; do
            lab=(bin/lab -i molecule/default/inventory)
            version=$("${lab[@]}" ssh "$node" sudo dockerd --version) || version="no engine responds"
            echo "* $node: $version" >>"$GITHUB_STEP_SUMMARY"
            "${lab[@]}" console "$node" >"artifacts/nodes/$node-console.log" 2>&1 || true
            "${lab[@]}" ssh "$node" sudo journalctl --no-pager >"artifacts/nodes/$node-journal.log" 2>&1 || true
          done
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: newest-docker, path: artifacts/, retention-days: 30}
