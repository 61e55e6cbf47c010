---
managers:
  hosts:
    m1: {ansible_host: 198.18.43.11, lab_image: bare, lab_memory: 3000}
