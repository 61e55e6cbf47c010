---
# Monitoring, the map, stats.yml and Portainer behind the edge: what they show, and to whom.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
