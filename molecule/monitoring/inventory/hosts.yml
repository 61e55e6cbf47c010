---
# Three managers, so that a quorum can be at risk and be lost.
managers:
  hosts:
    m1: {ansible_host: 198.18.30.11, zone: a}
    m2: {ansible_host: 198.18.30.12, zone: b}
    m3: {ansible_host: 198.18.30.13, zone: c}
