---
services:
  web:
    image: example/admin:1.0
    ports: ["8080:80"]
    labels:
      traefik.enable: "true"
      traefik.http.routers.web.rule: Host(`shop.example.com`)
      traefik.http.routers.web.middlewares: office
      traefik.http.middlewares.office.ipallowlist.sourcerange: 192.0.2.0/24
