---
managers:
  hosts:
    m1: {ansible_host: 198.18.16.11, zone: a}
    m2: {ansible_host: 198.18.16.12, zone: b}
    m3: {ansible_host: 198.18.16.13, zone: c}
workers:
  hosts:
    w1: {ansible_host: 198.18.16.21, zone: a}
