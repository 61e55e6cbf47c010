---
# Monitoring, the map, stats.yml and Portainer: what they show, what they reject, and which failures reach a receiver.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
