---
services:
  web:
    image: registry.example.org/shop:1.4
    ports: ["8000:8000"]
    environment:
      DATABASE_URL: postgres://postgres:postgres@db/postgres
  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: postgres
    volumes: ["rows:/var/lib/postgresql/data"]
volumes:
  rows: {}
