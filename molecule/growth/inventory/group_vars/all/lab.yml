---
lab_name: growth
lab_subnet: 198.18.45.0/24
lab_mirror: 198.18.45.1:5000
lab_memory: 3500
lab_disk: 16G
lab_containers:
  - library/wordpress:6.8
  - library/mariadb:11.8
  - library/postgres:17
  - debian-patroni:17
  - debian-patroni:18
# After a restore or a power loss, one slow processor starts all containers at once.
swarm_heartbeat_period: 20
