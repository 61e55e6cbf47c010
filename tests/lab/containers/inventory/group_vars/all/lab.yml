---
lab_name: containers
lab_subnet: 198.18.51.0/24
lab_mirror: 198.18.51.1:5000
