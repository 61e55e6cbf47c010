---
lab_name: recovery
lab_subnet: 198.18.46.0/24
lab_mirror: 198.18.46.1:5000
lab_memory: 2500
lab_disk: 16G
lab_containers:
  - library/postgres:17
  - debian-patroni:17
# After a restore, one slow processor starts all containers at once.
swarm_heartbeat_period: 20
