---
services:
  web:
    image: registry.example.com/ledger:4.2
    env_file: settings/web.env
    ports: ["8000:8000"]
