---
lab_name: postgres
lab_subnet: 198.18.40.0/24
lab_mirror: 198.18.40.1:5000
lab_memory: 2000
