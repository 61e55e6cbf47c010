---
# PostgreSQL with failover, on the nodes with the label `postgres`. docs/postgres.md says how to use it.
x-task: &task
  image: postgres/pgcluster
  user: "999:999"
  read_only: true
  cap_drop: [ALL]
  networks: [postgres]

x-environment: &environment
  NODE: "{{.Node.Hostname}}"
  REPOSITORY: ${REPOSITORY}
  S3_REGION: ${S3_REGION}
  S3_URI_STYLE: ${S3_URI_STYLE}
  KEEP_DAYS: ${KEEP_DAYS}
  DRILL_DAYS: ${DRILL_DAYS}

x-placement: &placement
  constraints: [node.labels.postgres == true]

services:
  member:
    <<: *task
    build:
      context: image
      args: {DEBIAN_IMAGE: "${DEBIAN_IMAGE}"}
    command: [member]
    environment: *environment
    secrets: [cluster_key, settings]
    volumes:
      - pgcluster:/data
      - {type: tmpfs, target: /tmp}
      - {type: tmpfs, target: /dev/shm}  # parallel queries need more than Docker's 64 MB
    stop_grace_period: 1m
    # An update takes the next member only when this one replicates again.
    healthcheck:
      test: [CMD, test, -e, /tmp/healthy]
      interval: 10s
      timeout: 10s
      retries: 3
      start_period: ${START_PERIOD}
      start_interval: 2s
    deploy:
      mode: global
      endpoint_mode: dnsrr
      placement: *placement
      update_config: {parallelism: 1, order: stop-first, delay: 5s, monitor: 105s, failure_action: rollback}
      rollback_config: {parallelism: 1, order: stop-first, delay: 5s}
      resources:
        limits: {cpus: "${CPUS}", memory: "${MEMORY}", pids: 4096}
        reservations: {memory: 192M}

  # It shares the member's volume, so that a node never has one's state without the other's.
  etcd:
    <<: *task
    command: [etcd]
    hostname: "etcd-{{.Node.Hostname}}"
    secrets: [cluster_key]
    volumes:
      - pgcluster:/data
      - {type: tmpfs, target: /tmp}
    stop_grace_period: 5s  # it hands over its leadership at once, but may then hang
    deploy:
      mode: global
      endpoint_mode: dnsrr
      placement: *placement
      update_config: {parallelism: 1, order: stop-first, delay: 30s, monitor: 30s, failure_action: rollback}
      rollback_config: {parallelism: 1, order: stop-first, delay: 30s}
      resources:
        limits: {cpus: "1", memory: 256M, pids: 512}
        reservations: {memory: 32M}

  # A job: it rejects wrong settings before a member changes.
  check:
    <<: *task
    command: [check]
    environment:
      <<: *environment
      MEMORY: ${MEMORY}
    secrets: [cluster_key, settings]
    volumes:
      - {type: tmpfs, target: /tmp}
    deploy:
      mode: replicated-job
      restart_policy: {condition: none}
      placement: *placement
      labels: {monsterstack.swarm.checks-secrets: "true", monsterstack.swarm.read-only: "true"}
      resources:
        limits: {cpus: "1", memory: "${MEMORY}", pids: 64}  # it starts an empty server

networks:
  postgres: {external: true}

volumes:
  pgcluster:

secrets:
  # definition.yml makes them.
  cluster_key: {external: true}
  settings: {external: true}
