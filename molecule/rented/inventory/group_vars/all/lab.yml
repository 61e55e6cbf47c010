---
lab_name: rented
lab_subnet: 198.18.32.0/24
lab_mirror: 198.18.32.1:5000
lab_repository: true
lab_image: debian12
lab_mtu: 1450
