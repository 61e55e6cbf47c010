---
# The three services on one's own machine: docker compose up --build, then http://127.0.0.1:5000
# A cluster runs stacks/monsterstack instead. Every image is a variable.
name: monsterstack-dev

services:
  frontend:
    build:
      context: app
      args: &build
        PYTHON_IMAGE: ${PYTHON_IMAGE:-docker.io/library/python:3.15-slim}
        VERSION: ${VERSION:-dev}
    environment:
      CONTEXT: DEV  # a fixed salt for the ids, so no secrets are needed
      REDIS_DOMAIN: redis
      IMAGEBACKEND_DOMAIN: imagebackend
      REPLICA: "1"
    ports:
      - 127.0.0.1:${PORT:-5000}:5000
    depends_on: [imagebackend, redis]
    <<: &confined
      read_only: true
      tmpfs: [/tmp]
      cap_drop: [ALL]
      security_opt: ["no-new-privileges:true"]
      stop_grace_period: 20s
      restart: unless-stopped

  imagebackend:
    build:
      context: imagebackend
      args: *build
    <<: *confined

  redis:
    image: ${REDIS_IMAGE:-docker.io/library/redis:8.12}
    command: redis-server --save "" --maxmemory 64mb --maxmemory-policy volatile-lru --protected-mode no
    user: redis
    healthcheck:
      test: [CMD-SHELL, redis-cli -e ping | grep -q PONG]
      interval: 10s
      start_period: 10s
    <<: *confined
