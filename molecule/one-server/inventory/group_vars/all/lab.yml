---
lab_name: one-server
lab_subnet: 198.18.54.0/24
lab_mirror: 198.18.54.1:5000
lab_containers:
  - library/mariadb:11.8
  - library/nginx:1.25
  - library/node:26-slim
  - library/postgres:16
  - library/postgres:17
  - library/ruby:3.3-slim
  - library/wordpress:6.8
# One slow processor builds, unpacks and migrates.
swarm_heartbeat_period: 20
# One certificate covers all sites, so that a new site needs no release of the edge.
edge_names: ["*.lab.test"]
