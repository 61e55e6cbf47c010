---
services:
  pages:
    build:
      context: pages
      args: {VITE_BACKEND: "http://localhost:7000/v1"}
    ports: ["8080:80"]
    depends_on: [orders]
  orders:
    image: registry.example.org/orders:3
    ports: ["7000:7000"]
