---
# The web service needs no build, and shares its image's layer with both database servers.
services:
  web:
    image: ${REGISTRY}/debian-patroni:17
    command: [python3, /app/server.py]
    init: true
    environment:
      DATABASE_URL: postgres://shop:${POSTGRES_PASSWORD}@db:5432/shop
    ports: ["8000:8000"]
    volumes:
      - ./server.py:/app/server.py:ro
      - uploads:/uploads
    restart: unless-stopped

  db:
    image: ${REGISTRY}/library/postgres:17
    environment:
      POSTGRES_DB: shop
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["db:/var/lib/postgresql/data"]
    restart: unless-stopped

volumes:
  db:
  uploads:
