---
# A live, read-only map of the cluster. docs/map.md says how to use it.
services:
  map:
    image: map/swarmwatch
    build:
      context: swarmwatch
      args: {PYTHON_IMAGE: "${PYTHON_IMAGE}"}
    command: [python3, -m, swarmwatch, map]
    environment:
      DOCKER_HOST: tcp://socket:2375
      PORT: "8080"
      LOGIN_USER: ${LOGIN_USER}
      POLL_SECONDS: ${POLL_SECONDS}
    user: "10001:10001"
    read_only: true
    cap_drop: [ALL]
    secrets: [password, session_key]
    ports:
      - {target: 8080, published: "${PORT}", protocol: tcp, mode: ingress}
    networks: [engine]
    stop_grace_period: 5s
    healthcheck:
      test: [CMD, python3, -I, -S, /srv/healthcheck.py]
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 60s
      start_interval: 1s
    deploy:
      replicas: 1  # one poller, however many viewers
      update_config: {order: start-first, monitor: 50s, failure_action: rollback}
      resources:
        limits: {cpus: "0.50", memory: "${MEMORY}"}
        reservations: {memory: 48M}

  # The only part that has Docker's socket. socket.cfg says which requests pass.
  socket:
    image: ${SOCKET_IMAGE}
    command: [haproxy, -W, -db, -f, /run/socket/haproxy.cfg]
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    configs:
      - {source: socket, target: /run/socket/haproxy.cfg}
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    networks: [engine]
    stop_grace_period: 5s
    deploy:
      mode: global
      placement: {constraints: [node.role == manager]}
      update_config: {order: start-first, monitor: 20s, failure_action: rollback}
      resources:
        limits: {cpus: "0.20", memory: 64M}

networks:
  # Whoever is in it can read the environment of every service.
  engine:
    driver: overlay
    internal: true
    driver_opts: {encrypted: "true"}

secrets:
  # definition.yml makes them.
  password: {external: true}
  session_key: {external: true}

configs:
  socket: {file: socket.cfg}
