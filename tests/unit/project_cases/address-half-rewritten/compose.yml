---
services:
  web:
    image: registry.example.org/shop:1.4
    ports: ["8000:8000"]
    environment:
      URL_SCHEME: http
      URL_HOST: localhost
      URL_PORT: "8000"
