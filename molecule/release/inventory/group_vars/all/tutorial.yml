---
# The tutorial's stack file names images of Docker Hub. The lab's mirror has stand-ins for them.
docker_engine_registry_mirrors: ["http://{{ lab_mirror }}"]
lab_containers:
  - library/redis:7-alpine
  - amouat/dnmonster:1.0
  - student/monsterstack-frontend:1.0
  - student/monsterstack-frontend:2.0
  - student/monsterstack-frontend:broken
