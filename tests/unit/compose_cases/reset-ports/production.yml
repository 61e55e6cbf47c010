---
services:
  admin:
    ports: !reset []
