---
services:
  web:
    image: registry.example.org/shop:1.4
    ports: ["8000:8000"]
    volumes: ["~/shop-data:/data"]
