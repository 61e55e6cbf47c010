---
lab_name: deploy-loop
lab_subnet: 198.18.44.0/24
lab_mirror: 198.18.44.1:5000
