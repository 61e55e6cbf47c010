---
services:
  web:
    build:
      context: .
      args:
        PYTHON_IMAGE: ${PYTHON_IMAGE:-python:3.15-slim}
    init: true
    environment:
      SECRET_KEY: ${SECRET_KEY}
      DATABASE_URL: postgres://shop:${POSTGRES_PASSWORD}@db:5432/shop
    ports: ["8000:8000"]
    volumes: ["uploads:/uploads", "state:/state", "exports:/exports"]  # the shop's exports stays empty
    restart: unless-stopped

  db:
    image: ${REGISTRY:-docker.io}/library/postgres:17
    environment:
      POSTGRES_DB: shop
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["db:/var/lib/postgresql/data"]
    restart: unless-stopped

volumes:
  db:
  exports:
  state:
  uploads:
