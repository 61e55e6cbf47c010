---
lab_name: defaults
lab_subnet: 198.18.49.0/24
lab_mirror: 198.18.49.1:5000
