---
lab_name: distros
lab_subnet: 198.18.31.0/24
lab_mirror: 198.18.31.1:5000
lab_repository: true
