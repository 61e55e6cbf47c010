---
# A highly available cluster: nodes that fail, come, go and are maintained, the edge with its
# virtual IP, data on several nodes, and archives.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
