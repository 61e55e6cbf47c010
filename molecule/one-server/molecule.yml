---
# Strangers' applications on one server, from `init` to an open site. All tests share one cluster.
scenario:
  test_sequence: [destroy, create, verify, destroy]
