---
managers:
  hosts:
    m1: {ansible_host: 198.18.33.11}
workers:
  hosts:
    w1: {ansible_host: 198.18.33.12}
    w2: {ansible_host: 198.18.33.13}
