---
lab_name: data
lab_subnet: 198.18.48.0/24
lab_mirror: 198.18.48.1:5000
