---
# HTTPS through one virtual IP, and what is lost when nodes, proxies and networks fail. Figures go to artifacts/edge.json.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
