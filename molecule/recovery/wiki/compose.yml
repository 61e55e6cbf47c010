---
# A second project on the shop's cluster, which serves a host folder and reads the shop's uploads.
services:
  web:
    image: ${PYTHON_IMAGE}
    command: [python3, -m, http.server, --directory, /pages, "8000"]
    ports: ["8000:8000"]
    volumes: ["/srv/wiki:/pages", "drafts:/drafts", "shop_uploads:/shop:ro"]

volumes:
  drafts:
  shop_uploads: {external: true}
