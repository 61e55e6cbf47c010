---
services:
  php:
    build: ops/php
    volumes: [".:/site"]
  front:
    image: nginx:1.29
    ports: ["80:80"]
    volumes: [".:/site", "./ops/front.conf:/etc/nginx/conf.d/default.conf"]
