---
# A project grows from one server to three. The tests run `init` and `apply`, so nothing converges before.
scenario:
  test_sequence: [destroy, create, verify, destroy]
