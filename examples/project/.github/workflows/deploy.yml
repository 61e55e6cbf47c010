---
# Pull request: lint, plan, build and a preview. Main branch: lint, build and release. "Run workflow": a rollback.
# Set SSH_PRIVATE_KEY and VAULT_PASSWORD under Settings > Secrets and variables > Actions.
name: Deploy

on:
  push:
    branches: [main]
  pull_request:
    types: [opened, reopened, synchronize, closed]
  workflow_dispatch:
    inputs:
      release:
        description: Roll back to this release number, or leave it empty for the previous release

permissions:
  contents: read

env:
  DOMAIN: shop.example.com  # only for the links to the environments
  SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
  VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}

jobs:
  check:
    # Pull requests from forks get no secrets.
    if: github.event_name == 'push' || (github.event.pull_request.head.repo.full_name == github.repository && github.event.action != 'closed')
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with: {python-version: "3.13", cache: pip}
      - run: ci/install
      - name: Lint
        run: ci/playbook lint -e offline=true
      - name: Plan
        if: github.event_name == 'pull_request'
        run: ci/playbook rolling_update --check --diff -e tag="${GITHUB_SHA::8}"
      - uses: actions/upload-artifact@v5
        if: always()
        with: {name: check, path: artifacts/, overwrite: true}

  preview:
    needs: check
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    permissions: {contents: read, packages: write}
    concurrency: preview-${{ github.event.number }}
    environment:
      name: preview
      url: https://${{ env.PREVIEW }}.preview.${{ env.DOMAIN }}
    env:
      PREVIEW: shop-pr-${{ github.event.number }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with: {python-version: "3.13", cache: pip}
      - run: ci/install
      # A manager builds the images. It pushes to GHCR with this job's token, which it does not keep.
      - name: Build and push
        run: ci/playbook site --tags images -e tag="${GITHUB_SHA::8}" -e lock_wait=900
        env:
          REGISTRY_PUSH_USER: ${{ secrets.REGISTRY_PUSH_USER || github.actor }}
          REGISTRY_PUSH_PASSWORD: ${{ secrets.REGISTRY_PUSH_PASSWORD || github.token }}
      - name: Release
        run: ci/playbook rolling_update -e tag="${GITHUB_SHA::8}" -e build=false -e pipeline_number="$GITHUB_RUN_NUMBER" -e lock_wait=900
      - uses: actions/upload-artifact@v5
        if: always()
        with: {name: preview, path: artifacts/, overwrite: true}

  stop-preview:
    if: github.event.action == 'closed' && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-latest
    concurrency: preview-${{ github.event.number }}
    env:
      PREVIEW: shop-pr-${{ github.event.number }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with: {python-version: "3.13", cache: pip}
      - run: ci/install
      - name: Remove the preview
        run: ci/playbook teardown -e confirm="$PREVIEW" -e volumes=true -e lock_wait=900
      - uses: actions/upload-artifact@v5
        if: always()
        with: {name: stop-preview, path: artifacts/, overwrite: true}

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
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with: {python-version: "3.13", cache: pip}
      - run: ci/install
      # A manager builds the images. It pushes to GHCR with this job's token, which it does not keep.
      - name: Build and push
        run: ci/playbook site --tags images -e tag="${GITHUB_SHA::8}" -e lock_wait=900
        env:
          REGISTRY_PUSH_USER: ${{ secrets.REGISTRY_PUSH_USER || github.actor }}
          REGISTRY_PUSH_PASSWORD: ${{ secrets.REGISTRY_PUSH_PASSWORD || github.token }}
      - name: Release
        run: ci/playbook rolling_update -e tag="${GITHUB_SHA::8}" -e build=false -e pipeline_number="$GITHUB_RUN_NUMBER" -e lock_wait=900
      - uses: actions/upload-artifact@v5
        if: always()
        with: {name: release, path: artifacts/, overwrite: true}

  rollback:
    if: github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    concurrency: production
    environment: production
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with: {python-version: "3.13", cache: pip}
      - run: ci/install
      - name: Roll back
        run: ci/playbook rollback ${RELEASE:+-e "release=$RELEASE"} -e pipeline_number="$GITHUB_RUN_NUMBER" -e lock_wait=900
        env:
          RELEASE: ${{ inputs.release }}
      - uses: actions/upload-artifact@v5
        if: always()
        with: {name: rollback, path: artifacts/, overwrite: true}
