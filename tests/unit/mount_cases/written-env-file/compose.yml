---
services:
  web:
    image: registry.example.com/bookmarks:2.0
    ports: ["80:80"]
    volumes: ["./.env:/srv/.env"]
