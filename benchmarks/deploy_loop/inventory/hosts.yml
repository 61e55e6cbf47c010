---
managers:
  hosts:
    m1: {ansible_host: 198.18.44.11, lab_memory: 2000, lab_disk: 16G}
