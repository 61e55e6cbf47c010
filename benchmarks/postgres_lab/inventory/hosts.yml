---
managers:
  hosts:
    m1: {ansible_host: 198.18.40.11, zone: a}
    m2: {ansible_host: 198.18.40.12, zone: b}
    m3: {ansible_host: 198.18.40.13, zone: c}
