---
services:
  web:
    image: registry.example.org/shop:1.4
    ports: ["8000:8000"]
    env_file: .env
  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: ${PG_ADMIN_WORD:-walnut}
    volumes: ["rows:/var/lib/postgresql/data"]
volumes:
  rows: {}
