---
# Clusters that an earlier version or a person made are taken over. The tests make them, so nothing converges before.
scenario:
  test_sequence: [destroy, create, verify, destroy]
