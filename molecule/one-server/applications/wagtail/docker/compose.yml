---
services:
  db:
    image: ${REGISTRY}/library/postgres:17
    env_file: .env
    ports:
      - "5432:5432"
    volumes:
      - db:/var/lib/postgresql/data

  web:
    build:
      context: .
      args:
        REGISTRY: ${REGISTRY}
    env_file: .env
    ports:
      - "8000:8000"
    volumes:
      - .:/app
    depends_on:
      - db

  worker:
    build:
      context: .
      args:
        REGISTRY: ${REGISTRY}
    command: sh -c "while sleep 3600; do python manage.py publish_scheduled; done"
    init: true
    env_file: .env
    volumes:
      - .:/app
    depends_on:
      - db

  frontend:
    build:
      context: frontend
      args:
        REGISTRY: ${REGISTRY}
        VITE_API_URL: ${VITE_API_URL}
    ports:
      - "8080:80"
    volumes:
      - ./media:/media:ro
    depends_on:
      - web

volumes:
  db:
