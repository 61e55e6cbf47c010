---
lab_name: three
lab_subnet: 198.18.52.0/24
lab_mirror: 198.18.52.1:5000
lab_memory: 2500
lab_containers:
  - debian-patroni:18
  - library/postgres:17
# After a power loss, one slow processor starts all containers at once.
swarm_heartbeat_period: 20
