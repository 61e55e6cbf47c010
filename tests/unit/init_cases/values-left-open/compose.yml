---
services:
  web:
    image: registry.example.com/pantry:2.0
    env_file: .env
    ports: ["8000:8000"]
  db:
    image: postgres:17
    env_file: .env
    volumes: ["rows:/var/lib/postgresql/data"]
volumes:
  rows: {}
