---
managers:
  hosts:
    m1: {ansible_host: 198.18.48.11, lab_memory: 2000}
