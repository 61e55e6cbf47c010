---
services:
  web:
    build: &build
      context: .
      args:
        PYTHON_IMAGE: ${PYTHON_IMAGE:-python:3.13-slim}
    ports: ["8000:8000"]

  files:
    build: *build
    volumes: ["uploads:/uploads"]

volumes:
  uploads:
