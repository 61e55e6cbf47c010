---
managers:
  hosts:
    m1: {ansible_host: 198.18.54.11, lab_memory: 3000, lab_disk: 16G}
    m2: {ansible_host: 198.18.54.12, lab_memory: 2000}
