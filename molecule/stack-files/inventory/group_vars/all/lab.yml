---
lab_name: files
lab_subnet: 198.18.36.0/24
lab_mirror: 198.18.36.1:5000
lab_memory: 1000
