---
services:
  web:
    image: registry.example.org/shop:1.4
    ports: ["8000:8000"]
  charts:
    image: grafana/grafana:12.0.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Admin
    ports: ["3030:3000"]
  bus:
    image: nats:2.11
    ports: ["4222:4222"]
