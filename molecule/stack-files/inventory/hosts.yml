---
managers:
  hosts:
    m1: {ansible_host: 198.18.36.11}
workers:
  hosts:
    w1: {ansible_host: 198.18.36.12}
    w2: {ansible_host: 198.18.36.13}
