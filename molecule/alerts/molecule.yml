---
# Monitoring without the edge: which changes it rejects, and which failures reach a receiver.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
