---
# From machines without a swarm: a site.yml that is interrupted again and again, and a cluster of one machine, whose
# inventory is single/. The tests wipe the machines, so nothing converges before.
scenario:
  test_sequence: [destroy, create, verify, destroy]
