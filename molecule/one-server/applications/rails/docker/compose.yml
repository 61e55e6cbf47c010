---
services:
  web:
    build:
      context: .
      args:
        REGISTRY: ${REGISTRY}
    environment:
      DATABASE_URL: sqlite3:storage/production.sqlite3
      RAILS_MASTER_KEY: ${RAILS_MASTER_KEY}
    ports:
      - "3000:3000"
    volumes:
      - storage:/rails/storage

volumes:
  storage:
