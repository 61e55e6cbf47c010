---
managers:
  hosts:
    m1: {ansible_host: 198.18.52.11}
    m2: {ansible_host: 198.18.52.12}
    m3: {ansible_host: 198.18.52.13}
