---
lab_name: release
lab_subnet: 198.18.4.0/24
lab_mirror: 198.18.4.1:5000
