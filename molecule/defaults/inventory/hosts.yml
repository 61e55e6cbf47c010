---
managers:
  hosts:
    m1: {ansible_host: 198.18.49.11, lab_memory: 3000}
