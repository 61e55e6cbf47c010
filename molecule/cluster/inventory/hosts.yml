---
# The zone a runs the applications, so that a fault of m2 or m3 hits only the swarm and the edge.
# m1 also has the registry and the NFS server, and w1 has the pinned data.
managers:
  hosts:
    m1: {ansible_host: 198.18.5.11, zone: a}
    m2: {ansible_host: 198.18.5.12, zone: b}
    m3: {ansible_host: 198.18.5.13, zone: c}
workers:
  hosts:
    w1: {ansible_host: 198.18.5.21, zone: a}
