---
# Stack files as Docker takes them: files beside them, changes that Swarm cannot make in place, and broken ones.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
