---
managers:
  hosts:
    m1: {ansible_host: 198.18.53.11}
