---
managers:
  hosts:
    m1: {ansible_host: 198.18.41.11, zone: a}
    m2: {ansible_host: 198.18.41.12, zone: b}
    m3: {ansible_host: 198.18.41.13, zone: c}
