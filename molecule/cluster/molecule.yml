---
# Nodes that fail, come, go and are maintained while clients send requests, and disaster recovery.
# Leaves its figures in artifacts/cluster.json.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
