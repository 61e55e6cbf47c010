---
x-app: &app
  build:
    context: .
    args:
      PYTHON_IMAGE: ${PYTHON_IMAGE:-python:3.15-slim}
  init: true
  environment:
    DATABASE_URL: postgresql://journal:${POSTGRES_PASSWORD}@db:5432/journal

services:
  web:
    <<: *app
    ports: ["8000:8000"]
    depends_on:
      migrate: {condition: service_completed_successfully}
    healthcheck:
      test: [CMD, python3, -c, "import socket; socket.create_connection(('127.0.0.1', 8000))"]
      interval: 5s
      timeout: 20s
    restart: unless-stopped
    deploy:
      update_config: {monitor: 1s}  # the bad release never becomes healthy

  migrate:
    <<: *app
    command: [alembic, upgrade, head]
    depends_on:
      db: {condition: service_healthy}
    restart: "no"

  db:
    image: ${REGISTRY:-docker.io}/library/postgres:17
    environment:
      POSTGRES_DB: journal
      POSTGRES_USER: journal
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, -h, localhost, -U, journal]
      interval: 5s
      timeout: 20s
      start_period: 180s
    restart: unless-stopped

volumes:
  db:
