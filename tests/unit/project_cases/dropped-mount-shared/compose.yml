---
services:
  web:
    build: .
    ports: ["8000:8000"]
    volumes: [".:/srv"]
  styles:
    build: .
    command: python styles.py --watch
    volumes: [".:/srv"]
