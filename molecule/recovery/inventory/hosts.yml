---
# Only the lab reads this file. Each project's inventory has one of these machines.
managers:
  hosts:
    m1: {ansible_host: 198.18.46.11}
    m2: {ansible_host: 198.18.46.12}
