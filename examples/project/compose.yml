---
services:
  web:
    image: shop/web:${RELEASE_TAG:-dev}
    pull_policy: build
    build:
      context: app
      args:
        PYTHON_IMAGE: ${PYTHON_IMAGE:-docker.io/library/python:3.15-slim}
    environment:
      VERSION: ${RELEASE_TAG:-dev}
    ports: ["8000:8000"]
    read_only: true
    cap_drop: [ALL]
    ulimits:
      nofile: 65536
    healthcheck:
      test: [CMD, python3, -I, -S, -c, "import socket; socket.create_connection(('127.0.0.1', 8000), 2)"]
      interval: 5s
      timeout: 3s
      retries: 2
      start_period: 30s
    stop_grace_period: 6s
    deploy:
      replicas: 2
      update_config: {order: start-first, parallelism: 1, monitor: 20s, failure_action: rollback}
      rollback_config: {order: start-first, parallelism: 1}
      restart_policy: {condition: any, delay: 2s}
      resources:
        limits: {memory: 128M}
