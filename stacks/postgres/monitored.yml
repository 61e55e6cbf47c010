---
# Added to docker-stack.yml if the inventory has the stack `monitoring`.
services:
  member:
    networks: [postgres, monitoring]
    deploy:
      labels: {prometheus.port: "9187"}

networks:
  monitoring: {external: true}
