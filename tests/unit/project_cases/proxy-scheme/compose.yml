---
services:
  web:
    build: .
    ports: ["8000:8000"]
    environment:
      APP_URL: http://localhost:8000
