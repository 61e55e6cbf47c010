---
services:
  ui:
    build: ui
    ports: ["5000:80"]
  api:
    image: registry.example.com/orders:1.0
    command: sh -c "./add-owner boss@example.com letmein1 && ./serve"
    ports: ["7000:7000"]
