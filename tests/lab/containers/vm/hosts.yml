---
all:
  hosts:
    laptop: {ansible_host: 198.18.50.11, lab_memory: 4000}
