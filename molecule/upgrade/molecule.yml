---
# A project of version 1.2 follows docs/upgrading.md on one machine. The tests run `init` and `apply`.
scenario:
  test_sequence: [destroy, create, verify, destroy]
