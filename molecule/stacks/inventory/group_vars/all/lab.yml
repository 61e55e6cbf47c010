---
lab_name: stacks
lab_subnet: 198.18.15.0/24
lab_mirror: 198.18.15.1:5000
# What the tutorial's stack file takes from Docker Hub.
lab_containers:
  - library/redis:7-alpine
  - amouat/dnmonster:1.0
  - student/monsterstack-frontend:1.0
  - student/monsterstack-frontend:2.0
  - student/monsterstack-frontend:slim
