---
lab_name: aging
lab_subnet: 198.18.42.0/24
lab_mirror: 198.18.42.1:5000
lab_memory: 900
lab_containers: ["debian-python:3.13"]
