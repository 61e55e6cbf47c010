---
# A plain stack file: `docker stack deploy -c docker-stack.yml shop` takes it too, with the variables of
# .env in the environment and an image for the worker.
version: "3.8"

x-deploy: &deploy
  placement:
    constraints: [node.role == worker]
  restart_policy: {condition: any, delay: 1s}

services:
  web:
    image: ${REGISTRY:-docker.io/library}/${PYTHON:-python:3.13-slim}
    command: python3 -m http.server --directory /srv 8080
    ports: ["${PORT:-8080}:8080"]
    env_file: web.env
    environment:
      GREETING: ${GREETING}
      NODE: "{{.Node.Hostname}}"
    configs:
      - {source: page, target: /srv/index.html}
    secrets: [token]
    healthcheck:
      test: [CMD, python3, -c, "import urllib.request as u; u.urlopen('http://127.0.0.1:8080')"]
      interval: 10s
      timeout: 5s
      retries: 2
      start_period: 30s
      start_interval: 1s
    deploy:
      <<: *deploy
      replicas: 2
      update_config: {order: start-first, failure_action: rollback, monitor: 28s}

  worker:
    build:
      context: worker
      args: {PYTHON_IMAGE: "${REGISTRY:-docker.io/library}/${PYTHON:-python:3.13-slim}"}
    environment:
      VERSION: ${TAG:-none}
    deploy:
      <<: *deploy

  agent:
    image: ${REGISTRY:-docker.io/library}/${PYTHON:-python:3.13-slim}
    command: python3 -m http.server --directory /etc/hostname.d 9101
    ports:
      - {target: 9101, published: "${AGENT_PORT:-9101}", protocol: tcp, mode: host}
    volumes: ["/etc:/etc/hostname.d:ro"]
    deploy:
      mode: global

configs:
  page: {file: ./page.html}
secrets:
  token: {file: ./token.txt}
