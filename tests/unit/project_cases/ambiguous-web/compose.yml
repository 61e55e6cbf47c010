---
services:
  web:
    image: registry.example.org/shop:1.4
    ports: ["8000:8000"]
  charts:
    image: grafana/grafana:12.0.0
    ports: ["3030:3000"]
  bus:
    image: nats:2.11
    ports: ["4222:4222"]
