---
services:
  admin:
    image: example/admin:1.0
    ports: ["9000:9000"]
