---
services:
  web:
    build: .
    ports: ["8000:8000"]
    volumes: ["./gallery:/srv/gallery"]
