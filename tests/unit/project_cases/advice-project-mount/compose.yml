---
services:
  web:
    image: registry.example.org/shop:1.4
    ports: ["8000:8000"]
  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: Tq4x8Lm2Zr
    volumes: [".:/code", "rows:/var/lib/postgresql/data"]
volumes:
  rows: {}
