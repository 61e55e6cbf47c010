---
x-app: &app
  build:
    context: .
    args:
      PYTHON_IMAGE: ${PYTHON_IMAGE:-python:3.13-slim}
  environment:
    DATABASE_URL: postgres://ledger:${POSTGRES_PASSWORD}@db/ledger

services:
  web:
    <<: *app
    ports: ["8000:8000"]
    volumes: ["uploads:/app/uploads"]
    depends_on:
      migrate: {condition: service_completed_successfully}

  migrate:
    <<: *app
    command: [python3, server.py, migrate]
    depends_on:
      db: {condition: service_healthy}

  db:
    image: ${REGISTRY:-docker.io}/library/postgres:17
    environment:
      POSTGRES_USER: ledger
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD, pg_isready, -h, localhost], interval: 5s}

volumes:
  db:
  uploads:
