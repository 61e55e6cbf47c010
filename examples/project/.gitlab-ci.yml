---
# Merge request: a lint without secrets. Default branch: lint, build, release, and a manual rollback.
# Build > Pipelines > New pipeline, on the default branch: a preview or a rollback, with the inputs below.
# Build > Pipeline schedules: the doctor, and the removal of closed merge requests' previews.
# SSH_PRIVATE_KEY and VAULT_PASSWORD must be protected variables. The collection's docs/ci.md has the settings.
spec:
  inputs:
    preview:
      description: Preview the merge request with this number
      default: ""
      regex: ^[0-9]*$
    commit:
      description: The full SHA of its commit that you have reviewed. That commit gets root access to the cluster.
      default: ""
      regex: ^([0-9a-f]{40})?$
    rollback:
      description: Or roll back, to "previous" or to a release number
      default: ""
      regex: ^(previous|[0-9]*)$
---
workflow:
  auto_cancel:
    on_new_commit: none  # a push must not cancel a waiting rollback
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    # A merge request's job could start this pipeline in the name of a maintainer who rebased it.
    - if: $CI_PIPELINE_SOURCE == "pipeline"
      when: never
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

stages: [check, build, deploy, prune]

variables:
  DOMAIN: shop.example.com  # only for the links to the environments
  PIP_CACHE_DIR: $CI_PROJECT_DIR/.cache/pip
  PREVIEW_NUMBER: "$[[ inputs.preview ]]"
  PREVIEW_COMMIT: "$[[ inputs.commit ]]"
  RELEASE: "$[[ inputs.rollback ]]"

default:
  image: python:3.15
  cache:
    key: pip
    paths: [.cache/pip]
  before_script:
    - ci/install
  artifacts:
    when: always
    expire_in: 30 days
    paths: [artifacts/]
    reports:
      junit: artifacts/*/junit.xml

.rules:
  - &for-preview
    if: $CI_PIPELINE_SOURCE != "merge_request_event" && ($PREVIEW_NUMBER != "" || $PREVIEW_COMMIT != "")
  - &for-rollback
    if: $CI_PIPELINE_SOURCE != "merge_request_event" && $PREVIEW_NUMBER == "" && $PREVIEW_COMMIT == "" && $RELEASE != ""
  # A scheduled release would undo a rollback.
  - &for-release
    if: >-
      $CI_PIPELINE_SOURCE != "merge_request_event" && $CI_PIPELINE_SOURCE != "schedule"
      && $PREVIEW_NUMBER == "" && $PREVIEW_COMMIT == "" && $RELEASE == ""
  - &for-schedule
    if: $CI_PIPELINE_SOURCE == "schedule"

lint:
  stage: check
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - *for-release
  script:
    - ci/lint

doctor:
  stage: check
  rules: [*for-schedule]
  script:
    - ci/doctor

# A manager builds the images. It pushes to a hosted registry with this job's token, which it does not keep.
build:
  stage: build
  dependencies: []
  rules: [*for-release]
  variables: &push-login
    REGISTRY_PUSH_USER: $CI_REGISTRY_USER
    REGISTRY_PUSH_PASSWORD: $CI_REGISTRY_PASSWORD
  script:
    - ci/playbook site --tags images -e tag="$CI_COMMIT_SHORT_SHA" -e lock_wait=900

release:
  stage: deploy
  dependencies: []
  rules: [*for-release]
  resource_group: production
  environment:
    name: production
    url: https://$DOMAIN
  script:
    - ci/playbook rolling_update -e tag="$CI_COMMIT_SHORT_SHA" -e build=false -e pipeline_number="$CI_PIPELINE_IID" -e lock_wait=900

rollback:
  stage: deploy
  needs: []
  rules:
    - *for-rollback
    - <<: *for-release
      when: manual
      allow_failure: true
  resource_group: production
  environment:
    name: production
    action: access
  script:
    - ci/playbook rollback -e "release=${RELEASE:-previous}" -e pipeline_number="$CI_PIPELINE_IID" -e lock_wait=900

.approved:
  dependencies: []
  rules: [*for-preview]
  before_script:
    - ci/previews checkout
    - ci/install

# What the merge request would change in production.
plan:
  extends: .approved
  stage: check
  script:
    - ci/playbook rolling_update --check --diff -e tag="${PREVIEW_COMMIT::8}"

preview:
  extends: .approved
  stage: deploy
  variables:
    <<: *push-login
    PREVIEW: shop-mr-$PREVIEW_NUMBER
  resource_group: preview-$PREVIEW_NUMBER
  environment:
    name: preview/$PREVIEW_NUMBER
    url: https://shop-mr-$PREVIEW_NUMBER.preview.$DOMAIN
    on_stop: stop-preview
    auto_stop_in: 1 week
  script:
    - ci/playbook site --tags images -e tag="${PREVIEW_COMMIT::8}" -e lock_wait=900
    - ci/playbook rolling_update -e tag="${PREVIEW_COMMIT::8}" -e build=false -e pipeline_number="$CI_PIPELINE_IID" -e lock_wait=900

# GitLab runs this job when the environment is stopped, by hand or after a week.
stop-preview:
  stage: deploy
  needs: []
  rules:
    - <<: *for-preview
      when: manual
      allow_failure: true
  variables:
    PREVIEW: shop-mr-$PREVIEW_NUMBER
  resource_group: preview-$PREVIEW_NUMBER
  environment:
    name: preview/$PREVIEW_NUMBER
    action: stop
  script:
    - ci/playbook teardown -e confirm="$PREVIEW" -e volumes=true -e lock_wait=900

# Removes the previews of all merged and closed merge requests.
prune-previews:
  stage: prune
  dependencies: []
  allow_failure: true
  rules:
    - <<: *for-release
      when: always
    - <<: *for-preview
      when: always
    - <<: *for-schedule
      when: always
  script:
    - ci/previews prune
