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
    read_only: true
    cap_drop: [ALL]
    ports: ["${PORT}:9000"]
    secrets: [portainer_password]
    volumes:
      - data:/data
      - {type: tmpfs, target: /tmp}
    networks: [agents]
    deploy:
      placement: {constraints: [node.labels.portainer.data == true]}
      update_config: {order: stop-first, monitor: 30s, failure_action: rollback}
      resources:
        limits: {cpus: "1.0", memory: 512M, pids: 500}
      labels:
        monsterstack.swarm.audit.4.1: runs as root -- Portainer's image runs as root, which owns its volume; the server has no capabilities
        monsterstack.swarm.audit.4.6: has no health check -- Portainer's image has no shell and no HTTP client

  # An agent is root on its node, so it publishes no port.
  agent:
    image: ${AGENT_IMAGE}
    environment: {AGENT_CLUSTER_ADDR: tasks.portainer_agent}
    cap_drop: [ALL]
    cap_add: [DAC_OVERRIDE]
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
      - ${VOLUMES_DIR}:/var/lib/docker/volumes
    networks: [agents]
    deploy:
      mode: global
      update_config: {order: stop-first, monitor: 30s, failure_action: rollback}
      resources:
        limits: {cpus: "1.0", memory: 256M, pids: 500}
      labels:
        monsterstack.swarm.disposable: /app  # the agent makes a new certificate there after each start
        monsterstack.swarm.audit.4.1: runs as root -- Portainer's agent needs root to open Docker's socket
        monsterstack.swarm.audit.4.6: has no health check -- Portainer's agents find each other by DNS, which lists only healthy tasks
        monsterstack.swarm.audit.5.4: >-
          has more than the default: CAP_DAC_OVERRIDE --
          Portainer's agent browses the volumes of other users, and has no other capability
        monsterstack.swarm.audit.5.13: Portainer's agent writes its certificate beside its program at each start
        monsterstack.swarm.audit.5.32: /var/run/docker.sock -- Portainer's agent exists to manage its node's engine

  # The server adds its environment only in the start that creates the admin, and tries the agents once.
  # A first release therefore waits until the agents run, then runs this job, and only then starts the server.
  agents-first:
    image: ${SERVER_IMAGE}
    command: [--version]
    depends_on: [agent]
    read_only: true
    cap_drop: [ALL]
    networks: [agents]
    deploy:
      mode: replicated-job
      labels: {monsterstack.swarm.read-only: "true"}
      placement: {constraints: [node.labels.portainer.data == true]}

networks:
  agents:
    driver: overlay
    driver_opts: {encrypted: "true"}

volumes:
  data: {}

secrets:
  portainer_password: {external: true}  # definition.yml makes it
