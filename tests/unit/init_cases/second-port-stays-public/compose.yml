---
services:
  web:
    image: example/shop:1.0
    ports: ["8080:8000"]
  api:
    build: .
    ports: ["3000:3000"]
  minio:
    image: minio/minio:latest
    command: server /data --console-address :9001
    ports: ["9000:9000", "9001:9001"]
    volumes: ["files:/data"]
volumes: {files: {}}
