---
# What time does to a cluster: certificates expire, and releases pass every retention limit.
scenario:
  test_sequence: [destroy, create, converge, verify, destroy]
