---
managers:
  hosts:
    m1: {ansible_host: 198.18.54.11, lab_memory: 3000}
