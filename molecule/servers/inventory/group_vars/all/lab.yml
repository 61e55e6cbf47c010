---
lab_name: servers
lab_subnet: 198.18.52.0/24
lab_mirror: 198.18.52.1:5000
lab_memory: 2500
lab_containers:
  - debian-patroni:17
  - debian-redis:8.0
  - library/postgres:17
# After a power loss, one slow processor starts all containers at once.
swarm_heartbeat_period: 20
