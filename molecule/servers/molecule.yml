---
# One project on three servers. The tests run `init` and `apply`, so nothing converges before.
scenario:
  test_sequence: [destroy, create, verify, destroy]
