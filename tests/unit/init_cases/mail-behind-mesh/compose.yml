---
services:
  web:
    image: example/shop:1.0
    ports: ["8080:8000"]
  mail:
    image: boky/postfix:4
    ports: ["25:25", "587:587"]
