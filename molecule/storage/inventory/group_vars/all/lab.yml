---
lab_name: storage
lab_subnet: 198.18.33.0/24
lab_mirror: 198.18.33.1:5000
lab_memory: 1400
lab_containers: ["debian-postgres:17"]
