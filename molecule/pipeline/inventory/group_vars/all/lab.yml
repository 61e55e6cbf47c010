---
lab_name: pipeline
lab_subnet: 198.18.34.0/24
lab_mirror: 198.18.34.1:5000
