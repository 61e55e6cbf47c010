---
services:
  front:
    image: nginx:1.29
    ports: ["80:80"]
    volumes: ["./front.conf:/etc/nginx/conf.d/default.conf:ro"]
  shop:
    image: registry.example.org/shop:1.4
    environment:
      SHOP_HOST__NAME: localhost
      SHOP_HOST: http://shop.local:8000
      SHOP_HTTPS: "false"
