---
# The main job on servers as a provider hands them over: prepare.yml says what they are like.
scenario:
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, destroy]
