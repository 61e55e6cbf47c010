---
services:
  web:
    build:
      context: .
      args:
        REGISTRY: ${REGISTRY}
    ports:
      - "3000:3000"
