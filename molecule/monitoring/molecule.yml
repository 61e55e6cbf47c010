---
# Monitoring, the map and Portainer: what they show, to whom, and which failures reach a receiver.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
