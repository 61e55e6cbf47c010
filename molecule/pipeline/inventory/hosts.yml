---
managers:
  hosts:
    m1: {ansible_host: 198.18.34.11, lab_memory: 1500}
