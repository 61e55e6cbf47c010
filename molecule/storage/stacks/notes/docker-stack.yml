---
services:
  web:
    image: ${PYTHON_IMAGE}
    command: [python3, -m, http.server, "8000", -d, /data]
    stop_grace_period: 1s
    volumes: ["data:/data"]
volumes:
  data: {}
