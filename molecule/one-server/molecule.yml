---
# A user with one server. A machine keeps one core busy, so the lab has two independent servers,
# each with its own tests. inventory/ starts both, and inventory-NAME/ is the cluster of one.
scenario:
  test_sequence: [destroy, create, verify, destroy]
