---
services:
  web:
    image: registry.example.com/notes:3.1
    ports: ["8000:8000"]
    secrets: [pepper]
secrets:
  pepper:
    environment: NOTES_PEPPER
