---
lab_name: chaos
lab_subnet: 198.18.41.0/24
lab_mirror: 198.18.41.1:5000
lab_memory: 2000
