---
# A swarm that was made by hand is adopted. Then it gets releases good and bad, the daily operations,
# plain stack files and a rotation. The first tests make the cluster, so nothing converges before.
scenario:
  test_sequence: [destroy, create, verify, destroy]
