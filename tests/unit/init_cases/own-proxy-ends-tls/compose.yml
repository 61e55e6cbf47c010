---
services:
  forms:
    image: registry.example.com/forms:1.4
    ports: ["4000:4000"]
  front:
    image: caddy:2.10
    command: caddy reverse-proxy --from ${SITE_NAME} --to forms:4000
    ports: ["80:80", "443:443"]
