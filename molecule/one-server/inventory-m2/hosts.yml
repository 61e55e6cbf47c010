---
managers:
  hosts:
    m2: {ansible_host: 198.18.54.12}
