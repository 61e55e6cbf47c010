---
lab_name: bringup
lab_subnet: 198.18.3.0/24
lab_mirror: 198.18.3.1:5000
