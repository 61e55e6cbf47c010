---
# What a careless release must not do, on one machine. Each test makes a project of its own.
scenario:
  test_sequence: [destroy, create, verify, destroy]
