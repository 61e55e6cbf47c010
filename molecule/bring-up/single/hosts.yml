---
# The first machine of ../inventory, alone.
managers:
  hosts:
    m1: {ansible_host: 198.18.3.11, lab_memory: 1500}
