---
managers:
  hosts:
    m1: {ansible_host: 198.18.3.11, zone: a, lab_memory: 1500}
workers:
  hosts:
    w1: {ansible_host: 198.18.3.21, zone: a}
    w2: {ansible_host: 198.18.3.22, zone: b}
