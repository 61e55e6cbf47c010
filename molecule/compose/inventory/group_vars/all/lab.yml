---
lab_name: compose
lab_subnet: 198.18.43.0/24
lab_mirror: 198.18.43.1:5000
lab_containers:
  - library/wordpress:6.8
  - library/mariadb:11.8
  - library/postgres:17
  - miniflux/miniflux:2.2
  - gitea/gitea:1.25
# After the restore, one slow processor unpacks and starts all images at once.
swarm_heartbeat_period: 20
