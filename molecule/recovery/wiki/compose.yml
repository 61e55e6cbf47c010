---
# A second project on the shop's cluster, which serves a host folder.
services:
  web:
    image: ${PYTHON_IMAGE}
    command: [python, -m, http.server, --directory, /pages, "8000"]
    ports: ["8000:8000"]
    volumes: ["/srv/wiki:/pages"]
