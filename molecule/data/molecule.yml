---
# Commands that could lose the data of a default Django project, on one machine. The tests run `init` and `apply`.
scenario:
  test_sequence: [destroy, create, verify, destroy]
