---
lab_name: laptop
lab_subnet: 198.18.50.0/24
lab_mirror: 198.18.50.1:5000
