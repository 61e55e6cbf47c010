---
# Pull request: a lint without secrets. Main branch: lint, build and release. "Run workflow": a preview or a rollback.
# Every day: the doctor, and the removal of closed pull requests' previews.
# SSH_PRIVATE_KEY and VAULT_PASSWORD must be secrets of the environment production, which only main may use.
# The collection's docs/ci.md has the settings.
name: Deploy

on:
  push:
    branches: [main]
  pull_request:
  # Unlike pull_request, this event also fires with a merge conflict. Its job runs only the code of main.
  # In a public repository GitHub blocks it by default, and the schedule removes the preview instead.
  pull_request_target:
    types: [closed]
  schedule:
    - cron: "23 8 * * *"
  workflow_dispatch:
    inputs:
      preview:
        description: Preview the pull request with this number
      commit:
        description: The full SHA of its commit that you have reviewed. That commit gets root access to the cluster.
      release:
        description: Without a preview, roll back to "previous" or to a release number
        default: previous

permissions:
  contents: read

# A group keeps one waiting entry and cancels the one before it. Pushes and rollbacks therefore wait in separate
# groups here, and at most one of each reaches the jobs' group production.
concurrency: >-
  ${{ github.event_name }}-${{ github.event.number || inputs.preview || inputs.commit || github.ref }}

env:
  DOMAIN: shop.example.com  # only for the links

jobs:
  check:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-python@v7
        with: {python-version: "3.15", cache: pip}
      - run: ci/install
      - name: Lint
        run: ci/lint
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: check, path: artifacts/, overwrite: true}

  release:
    needs: check
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    permissions: {contents: read, packages: write}
    concurrency: production
    environment:
      name: production
      url: https://${{ env.DOMAIN }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-python@v7
        with: {python-version: "3.15", cache: pip}
      - run: ci/install
      # A manager builds the images. It pushes to GHCR with this job's token, which it does not keep.
      - name: Build and push
        run: ci/playbook site --tags images -e tag="${GITHUB_SHA::8}" -e lock_wait=900
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          REGISTRY_PUSH_USER: ${{ secrets.REGISTRY_PUSH_USER || github.actor }}
          REGISTRY_PUSH_PASSWORD: ${{ secrets.REGISTRY_PUSH_PASSWORD || github.token }}
      - name: Release
        run: ci/playbook rolling_update -e tag="${GITHUB_SHA::8}" -e build=false -e pipeline_number="$GITHUB_RUN_NUMBER" -e lock_wait=900
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: release, path: artifacts/, overwrite: true}

  rollback:
    if: github.event_name == 'workflow_dispatch' && inputs.preview == '' && inputs.commit == ''
    runs-on: ubuntu-latest
    concurrency: production
    environment: production
    env:
      RELEASE: ${{ inputs.release }}
    steps:
      # Everybody with write access can enter this value, and Ansible would evaluate a template in it.
      - name: Validate the release
        run: |
          [[ $RELEASE =~ ^(previous|[0-9]*)$ ]] || { echo 'release: enter "previous" or a release number.' >&2; exit 1; }
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-python@v7
        with: {python-version: "3.15", cache: pip}
      - run: ci/install
      - name: Roll back
        run: ci/playbook rollback -e "release=${RELEASE:-previous}" -e pipeline_number="$GITHUB_RUN_NUMBER" -e lock_wait=900
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: rollback, path: artifacts/, overwrite: true}

  preview:
    if: github.event_name == 'workflow_dispatch' && (inputs.preview != '' || inputs.commit != '')
    runs-on: ubuntu-latest
    permissions: {contents: read, packages: write}
    environment: {name: production, deployment: false}
    env:
      PREVIEW_NUMBER: ${{ inputs.preview }}
      PREVIEW_COMMIT: ${{ inputs.commit }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-python@v7
        with: {python-version: "3.15"}
      - name: Check out the approved commit
        run: ci/previews checkout
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - run: ci/install
      - name: Plan the change to production
        run: ci/playbook rolling_update --check --diff -e tag="${PREVIEW_COMMIT::8}"
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
      - name: Build and push
        run: ci/playbook site --tags images -e tag="${PREVIEW_COMMIT::8}" -e lock_wait=900
        env:
          PREVIEW: shop-pr-${{ inputs.preview }}
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          REGISTRY_PUSH_USER: ${{ secrets.REGISTRY_PUSH_USER || github.actor }}
          REGISTRY_PUSH_PASSWORD: ${{ secrets.REGISTRY_PUSH_PASSWORD || github.token }}
      - name: Release the preview
        run: |
          ci/playbook rolling_update -e tag="${PREVIEW_COMMIT::8}" -e build=false -e pipeline_number="$GITHUB_RUN_NUMBER" -e lock_wait=900
          echo "https://$PREVIEW.preview.$DOMAIN" >>"$GITHUB_STEP_SUMMARY"
        env:
          PREVIEW: shop-pr-${{ inputs.preview }}
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: preview, path: artifacts/, overwrite: true}

  # Removes the previews of all merged and closed pull requests, so a later run makes up for one that failed.
  # GitHub gives no secrets to a run for Dependabot's pull request.
  prune-previews:
    needs: [release, preview]
    if: >-
      always() && (github.event_name == 'push' || github.event_name == 'schedule' || needs.preview.result != 'skipped'
      || (github.event_name == 'pull_request_target' && github.event.pull_request.user.login != 'dependabot[bot]'))
    runs-on: ubuntu-latest
    permissions: {contents: read, pull-requests: read}
    environment: {name: production, deployment: false}
    steps:
      - uses: actions/checkout@v7
        with: {ref: main, persist-credentials: false}
      - uses: actions/setup-python@v7
        with: {python-version: "3.15", cache: pip}
      - run: ci/install
      - name: Remove the previews
        run: ci/previews prune
        env:
          PREVIEW_NUMBER: ${{ github.event.number || inputs.preview }}
          GITHUB_TOKEN: ${{ github.token }}
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: prune-previews, path: artifacts/, overwrite: true}

  doctor:
    needs: prune-previews
    if: always() && github.event_name == 'schedule'
    runs-on: ubuntu-latest
    environment: {name: production, deployment: false}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-python@v7
        with: {python-version: "3.15", cache: pip}
      - run: ci/install
      - name: Check the cluster
        run: ci/doctor
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: doctor, path: artifacts/, overwrite: true}
