---
services:
  miniflux:
    build:
      context: .
      args:
        REGISTRY: ${REGISTRY:-docker.io}
    ports:
      - "80:8080"
    environment:
      - DATABASE_URL=postgres://reader:${DB_PASSWORD}@db/feeds?sslmode=disable
      - RUN_MIGRATIONS=1
      - CREATE_ADMIN=1
      - ADMIN_USERNAME=owner
      - ADMIN_PASSWORD
    healthcheck:
      test: [CMD, /usr/bin/miniflux, -healthcheck, auto]
    depends_on:
      db:
        condition: service_healthy

  db:
    image: ${REGISTRY:-docker.io}/library/postgres:17
    environment:
      - POSTGRES_USER=reader
      - POSTGRES_PASSWORD=${DB_PASSWORD}
      - POSTGRES_DB=feeds
    healthcheck:
      test: [CMD, pg_isready, -h, db, -U, reader, -d, feeds]
    volumes:
      - feeds:/var/lib/postgresql/data

volumes:
  feeds:
