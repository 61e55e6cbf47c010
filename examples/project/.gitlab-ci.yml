---
# Merge request: lint, plan, build and a preview. Default branch: lint, build, release, and a manual rollback.
# Set SSH_PRIVATE_KEY (type File) and VAULT_PASSWORD (masked) under Settings > CI/CD > Variables.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

stages: [check, build, deploy]

variables:
  DOMAIN: shop.example.com  # only for the links to the environments
  PIP_CACHE_DIR: $CI_PROJECT_DIR/.cache/pip

default:
  image: python:3.13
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

lint:
  stage: check
  script:
    - ci/playbook lint -e offline=true

# What the merge would change in production.
plan:
  stage: check
  rules:
    - if: $CI_MERGE_REQUEST_IID
  script:
    - ci/playbook rolling_update --check --diff -e tag="$CI_COMMIT_SHORT_SHA"

# A manager builds the images. It pushes to a hosted registry with this job's token, which it does not keep.
build:
  stage: build
  dependencies: []
  variables:
    REGISTRY_PUSH_USER: $CI_REGISTRY_USER
    REGISTRY_PUSH_PASSWORD: $CI_REGISTRY_PASSWORD
  rules:
    - if: $CI_MERGE_REQUEST_IID
      variables:
        PREVIEW: shop-mr-$CI_MERGE_REQUEST_IID
    - when: on_success
  script:
    - ci/playbook site --tags images -e tag="$CI_COMMIT_SHORT_SHA" -e lock_wait=900

.deploy:
  stage: deploy
  dependencies: []
  script:
    - ci/playbook rolling_update -e tag="$CI_COMMIT_SHORT_SHA" -e build=false -e pipeline_number="$CI_PIPELINE_IID" -e lock_wait=900

preview:
  extends: .deploy
  rules:
    - if: $CI_MERGE_REQUEST_IID
  variables:
    PREVIEW: shop-mr-$CI_MERGE_REQUEST_IID
  resource_group: preview-$CI_MERGE_REQUEST_IID
  environment:
    name: preview/$CI_MERGE_REQUEST_IID
    url: https://shop-mr-$CI_MERGE_REQUEST_IID.preview.$DOMAIN
    on_stop: stop-preview
    auto_stop_in: 1 week

# GitLab runs it when the merge request is merged or closed.
stop-preview:
  stage: deploy
  needs: []
  rules:
    - if: $CI_MERGE_REQUEST_IID
      when: manual
      allow_failure: true
  variables:
    PREVIEW: shop-mr-$CI_MERGE_REQUEST_IID
  resource_group: preview-$CI_MERGE_REQUEST_IID
  environment:
    name: preview/$CI_MERGE_REQUEST_IID
    action: stop
  script:
    - ci/playbook teardown -e confirm="$PREVIEW" -e volumes=true -e lock_wait=900

release:
  extends: .deploy
  rules:
    - if: $CI_PIPELINE_SOURCE != "merge_request_event"
  resource_group: production
  environment:
    name: production
    url: https://$DOMAIN

# Returns to the previous release, or to the one whose number you enter as the variable RELEASE.
rollback:
  stage: deploy
  needs: []
  rules:
    - if: $CI_PIPELINE_SOURCE != "merge_request_event"
      when: manual
      allow_failure: true
  resource_group: production
  environment:
    name: production
    action: access
  script:
    - ci/playbook rollback ${RELEASE:+-e "release=$RELEASE"} -e pipeline_number="$CI_PIPELINE_IID" -e lock_wait=900
