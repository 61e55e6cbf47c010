---
managers:
  hosts:
    m1: {ansible_host: 198.18.45.11}
    m2: {ansible_host: 198.18.45.12}
    m3: {ansible_host: 198.18.45.13}
