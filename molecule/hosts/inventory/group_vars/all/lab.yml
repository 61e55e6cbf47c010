---
lab_name: hosts
lab_subnet: 198.18.11.0/24
lab_mirror: 198.18.11.1:5000
lab_private_subnet: 10.111.0.0/24
lab_memory: 900
lab_mtu: 1450
lab_repository: true
lab_containers: ["debian-python:3.13"]
