---
# Added to docker-stack.yml by upgrade_database.yml, for one release.
services:
  # Members of two major versions cannot replicate, so all of them restart at once.
  member:
    deploy:
      update_config: {parallelism: 0}
      rollback_config: {parallelism: 0}

  check:
    environment: {IS_UPGRADE: "true"}

  # A job: it copies the databases into the volume of any member.
  upgrade:
    image: postgres/pgcluster
    user: "999:999"
    read_only: true
    cap_drop: [ALL]
    networks: [postgres]
    command: [upgrade]
    environment:
      NODE: "{{.Node.Hostname}}"
      REPOSITORY: ""
      S3_REGION: ${S3_REGION}
      S3_URI_STYLE: ${S3_URI_STYLE}
      KEEP_DAYS: ${KEEP_DAYS}
      DRILL_DAYS: ${DRILL_DAYS}
    secrets: [cluster_key, settings]
    volumes:
      - pgcluster:/data
      - {type: tmpfs, target: /tmp}
      - {type: tmpfs, target: /dev/shm}
      - {type: tmpfs, target: /var/lib/postgresql}  # version.yml has the reason
    stop_grace_period: 1m
    deploy:
      mode: replicated-job
      restart_policy: {condition: none}
      placement:
        constraints: [node.labels.postgres == true]
      resources:
        limits: {cpus: "${CPUS}", memory: "${MEMORY}", pids: 256}
