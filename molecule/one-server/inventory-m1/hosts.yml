---
managers:
  hosts:
    m1: {ansible_host: 198.18.54.11}
