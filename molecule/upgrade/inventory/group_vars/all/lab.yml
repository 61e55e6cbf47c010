---
lab_name: upgrade
lab_subnet: 198.18.53.0/24
lab_mirror: 198.18.53.1:5000
lab_memory: 3000
lab_disk: 16G
lab_containers:
  - library/postgres:17
  - debian-patroni:17
  - debian-patroni:18
swarm_heartbeat_period: 20
