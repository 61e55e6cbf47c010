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
        limits: {cpus: "0.50", memory: "${MEMORY}", pids: 200}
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
    healthcheck:
      # Upstream's Alpine image has wget, and its Debian image has bash.
      test:
        - CMD-SHELL
        - >-
          wget -q -O /dev/null http://127.0.0.1:2375/_ping ||
          bash -c 'exec 3<>/dev/tcp/127.0.0.1/2375; printf "GET /_ping HTTP/1.0\r\n\r\n" >&3; grep -q " 200 " <&3'
      interval: 15s
      timeout: 5s
      retries: 2
      start_period: 60s
      start_interval: 2s
    deploy:
      mode: global
      placement: {constraints: [node.role == manager]}
      update_config: {order: start-first, monitor: 50s, failure_action: rollback}
      resources:
        limits: {cpus: "0.20", memory: 64M, pids: 1100}  # HAProxy starts a thread for each core, up to 1024
      labels:
        monsterstack.swarm.audit.4.1: runs as root -- the socket proxy needs root to open Docker's socket, and has no capabilities
        monsterstack.swarm.audit.5.32: /var/run/docker.sock -- the socket proxy passes only a few read requests, in an internal network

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
