---
services:
  api:
    build: .
    env_file: conf/.env
    ports: ["8000:8000"]
    volumes: ["./files:/srv/files", "./conf/.env:/srv/.env:ro"]
