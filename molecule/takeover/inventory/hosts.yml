---
managers:
  hosts:
    m1: {ansible_host: 198.18.14.11, zone: a}
workers:
  hosts:
    w1: {ansible_host: 198.18.14.21, zone: b}
