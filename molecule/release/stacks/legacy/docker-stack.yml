---
# Deployed by hand first, on a manager: `docker stack deploy -c docker-stack.yml legacy`, with the
# variables in the environment.
version: "3.8"

services:
  web:
    image: ${REGISTRY:-docker.io/library}/${PYTHON:-python:3.15-slim}
    command: python3 -m http.server --directory /srv 8080
    ports: ["8090:8080"]
    environment:
      GREETING: ${GREETING}
    configs:
      - {source: page, target: /srv/index.html}
    secrets: [token]
    volumes: ["state:/var/lib/web"]
    deploy:
      replicas: 2
      placement: {constraints: [node.role == worker]}
      resources: {limits: {memory: 128M}}
      restart_policy: {condition: any, delay: 1s}

  agent:
    image: ${REGISTRY:-docker.io/library}/${PYTHON:-python:3.15-slim}
    command: python3 -c "import signal; signal.pause()"
    init: true
    deploy:
      mode: global

configs:
  page: {file: ./page.html}
secrets:
  token: {file: ./token.txt}
volumes:
  state:
