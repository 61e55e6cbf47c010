---
# Portainer's server, and its agent on every node: docs/portainer.md.
services:
  server:
    image: ${SERVER_IMAGE}
    command:
      - --host=tcp://tasks.portainer_agent:9001
      # Each agent makes its own certificate. Only this stack is in their encrypted network.
      - --tlsskipverify
      # Without it, the first client to open the page would choose the password.
      - --admin-password-file=/run/secrets/portainer_password
    ports: ["${PORT}:9000"]
    secrets: [portainer_password]
    volumes: ["data:/data"]
    networks: [agents]
    deploy:
      placement: {constraints: [node.labels.portainer.data == true]}
      update_config: {order: stop-first, monitor: 30s, failure_action: rollback}
      resources:
        limits: {memory: 512M}

  # An agent is root on its node, so it publishes no port.
  agent:
    image: ${AGENT_IMAGE}
    environment: {AGENT_CLUSTER_ADDR: tasks.portainer_agent}
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
      - ${VOLUMES_DIR}:/var/lib/docker/volumes
    networks: [agents]
    deploy:
      mode: global
      update_config: {order: stop-first, monitor: 30s, failure_action: rollback}
      resources:
        limits: {memory: 256M}

networks:
  agents:
    driver: overlay
    driver_opts: {encrypted: "true"}

volumes:
  data: {}

secrets:
  portainer_password: {external: true}  # definition.yml makes it
