---
lab_name: cluster
lab_subnet: 198.18.5.0/24
lab_mirror: 198.18.5.1:5000
lab_memory: 1000
