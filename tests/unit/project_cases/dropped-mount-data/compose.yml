---
services:
  web:
    build: .
    ports: ["8000:8000"]
    environment:
      DATABASE_URL: sqlite:////srv/orders.sqlite3
    volumes: [".:/srv"]
