---
managers:
  hosts:
    m1: {ansible_host: 198.18.42.11, zone: a}
workers:
  hosts:
    w1: {ansible_host: 198.18.42.21, zone: b}
