---
services:
  web:
    build: &build
      context: .
      args:
        PYTHON_IMAGE: ${PYTHON_IMAGE:-python:3.15-slim}
    environment: &database
      DATABASE_URL: postgres://shop:${POSTGRES_PASSWORD}@db/shop
    ports: ["8000:8000"]
    depends_on:
      migrate: {condition: service_completed_successfully}

  files:
    build: *build
    volumes: ["uploads:/uploads"]

  migrate:
    build: *build
    environment: *database
    command: [python3, server.py, migrate]
    depends_on:
      db: {condition: service_healthy}

  db:
    image: ${REGISTRY:-docker.io}/library/postgres:17
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD, pg_isready, -h, localhost], interval: 5s}

volumes:
  db:
  uploads:
