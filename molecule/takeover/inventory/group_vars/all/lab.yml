---
lab_name: takeover
lab_subnet: 198.18.14.0/24
lab_mirror: 198.18.14.1:5000
