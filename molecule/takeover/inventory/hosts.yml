---
managers:
  hosts:
    m1: {ansible_host: 198.18.14.11, zone: a, lab_memory: 2000}
workers:
  hosts:
    w1: {ansible_host: 198.18.14.21, zone: b}
