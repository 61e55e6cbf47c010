---
lab_name: recovery
lab_subnet: 198.18.46.0/24
lab_mirror: 198.18.46.1:5000
lab_memory: 3000
lab_disk: 16G
lab_containers:
  - library/postgres:17
  - debian-patroni:17
  - debian-patroni:18
# After a restore, one slow processor starts all containers at once.
swarm_heartbeat_period: 20
# One process of pytest works on each machine.
pytest_options: [-n, "2", --dist, loadgroup]
