---
# Metrics, alerts and dashboards for the cluster: docs/monitoring.md.
# Services call each other by their full names: another stack in a shared network may have the same short ones.
# The labels monsterstack.swarm.audit.* are explained in docs/monitoring.md.
x-confined: &confined
  read_only: true
  cap_drop: [ALL]

x-health: &health
  interval: 15s
  timeout: 5s
  retries: 2
  start_period: 120s
  start_interval: 2s

# Everything that raises an alert runs on one node, because Swarm moves no task without a quorum.
x-pinned: &pinned
  constraints: [node.labels.monitoring.data == true]

x-update: &update
  order: stop-first
  monitor: 50s
  failure_action: rollback

services:
  prometheus:
    <<: *confined
    image: ${PROMETHEUS_IMAGE}
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --web.config.file=/run/secrets/web
      - --web.external-url=https://prometheus.${DOMAIN}
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=${RETENTION}
      - --storage.tsdb.retention.size=${RETENTION_SIZE}
    user: "65534:65534"
    ports: ["${PROMETHEUS_PORT}:9090"]
    configs:
      - {source: prometheus, target: /etc/prometheus/prometheus.yml}
    secrets: [web, prometheus_password]
    volumes: ["prometheus:/prometheus"]
    networks: [inside, engine, monitoring]
    healthcheck:
      <<: *health
      # Without the password, which would be visible in the process list: the server must ask for it.
      test: [CMD-SHELL, "wget -O /dev/null http://127.0.0.1:9090/-/healthy 2>&1 | grep -q ' 401 '"]
    deploy:
      placement: *pinned
      update_config: *update
      resources:
        limits: {cpus: "${PROMETHEUS_CPUS}", memory: "${PROMETHEUS_MEMORY}", pids: 500}
        reservations: {memory: 128M}
      labels:
        monsterstack.swarm.shared-edge: "true"  # it scrapes the proxies there

  alertmanager:
    <<: *confined
    image: ${ALERTMANAGER_IMAGE}
    command:
      - --config.file=/run/secrets/alertmanager
      - --web.config.file=/run/secrets/web
      - --web.external-url=https://alertmanager.${DOMAIN}
      - --storage.path=/alertmanager
      - --cluster.listen-address=
    user: "65534:65534"
    ports: ["${ALERTMANAGER_PORT}:9093"]
    configs:
      - {source: messages, target: /etc/alertmanager/messages.tmpl}
    secrets: [web, alertmanager]
    volumes: ["alertmanager:/alertmanager"]
    networks: [inside]
    healthcheck:
      <<: *health
      test: [CMD-SHELL, "wget -O /dev/null http://127.0.0.1:9093/-/healthy 2>&1 | grep -q ' 401 '"]
    deploy:
      placement: *pinned
      update_config: *update
      resources:
        limits: {cpus: "0.50", memory: 128M, pids: 500}

  # The watchdog reports only what the services above cannot: their own failure. So no alert is sent twice.
  # It keeps no data, and moves if its own node dies. definition.yml mounts its configuration.
  watchdog:
    <<: *confined
    image: ${PROMETHEUS_IMAGE}
    profiles: [watchdog]
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --web.config.file=/run/secrets/web
      - --web.external-url=https://prometheus.${DOMAIN}
      - --storage.tsdb.path=/tmp/data
      - --storage.tsdb.retention.time=2h
      # By default a compaction allocates 512 MiB, and a tmpfs counts against the memory limit.
      - --storage.tsdb.max-block-chunk-segment-size=1MB
    user: "65534:65534"
    secrets: [web, prometheus_password]
    volumes:
      - {type: tmpfs, target: /tmp}
      - {type: tmpfs, target: /prometheus}  # in place of the image's anonymous volume
    networks: [inside, engine]
    healthcheck:
      <<: *health
      test: [CMD-SHELL, "wget -O /dev/null http://127.0.0.1:9090/-/healthy 2>&1 | grep -q ' 401 '"]
    deploy:
      placement: &elsewhere {constraints: [node.labels.monitoring.data != true]}
      update_config: {<<: *update, order: start-first}
      resources:
        limits: {cpus: "0.50", memory: 256M, pids: 500}

  watchdog-alertmanager:
    <<: *confined
    image: ${ALERTMANAGER_IMAGE}
    profiles: [watchdog]
    command:
      - --config.file=/run/secrets/alertmanager
      - --web.config.file=/run/secrets/web
      - --web.external-url=https://alertmanager.${DOMAIN}
      - --storage.path=/tmp/data
      - --cluster.listen-address=
    user: "65534:65534"
    configs:
      - {source: messages, target: /etc/alertmanager/messages.tmpl}
    secrets: [web, alertmanager]
    volumes:
      - {type: tmpfs, target: /tmp}
      - {type: tmpfs, target: /alertmanager}  # in place of the image's anonymous volume
    networks: [inside]
    healthcheck:
      <<: *health
      test: [CMD-SHELL, "wget -O /dev/null http://127.0.0.1:9093/-/healthy 2>&1 | grep -q ' 401 '"]
    deploy:
      placement: *elsewhere
      update_config: {<<: *update, order: start-first}
      resources:
        limits: {cpus: "0.50", memory: 128M, pids: 500}

  grafana:
    <<: *confined
    image: ${GRAFANA_IMAGE}
    profiles: [grafana]
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana_password
      GF_PROMETHEUS_PASSWORD__FILE: /run/secrets/prometheus_password  # for grafana/datasource.yml
      GF_SERVER_ROOT_URL: https://grafana.${DOMAIN}
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/Swarm/cluster.json
      GF_USERS_ALLOW_SIGN_UP: "false"
      GF_AUTH_ANONYMOUS_ENABLED: "false"
      GF_METRICS_ENABLED: "false"  # its /metrics needs no login
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"  # it cannot replace a bundled data source on the read-only root
    user: "472:0"
    ports: ["${GRAFANA_PORT}:3000"]
    configs:
      - {source: datasource, target: /etc/grafana/provisioning/datasources/prometheus.yml}
      - {source: provider, target: /etc/grafana/provisioning/dashboards/files.yml}
    secrets: [grafana_password, prometheus_password]
    volumes:
      - grafana:/var/lib/grafana
      - {type: tmpfs, target: /tmp}
    networks: [inside]
    healthcheck:
      <<: *health
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:3000/api/health"]
      start_period: 300s  # the first start migrates its database
    deploy:
      placement: *pinned
      update_config: *update
      resources:
        limits: {cpus: "${GRAFANA_CPUS}", memory: "${GRAFANA_MEMORY}", pids: 500}

  # Prometheus finds both exporters by the node's ID in their host names, so a dead node stays a target.
  node-exporter:
    <<: *confined
    image: ${NODE_EXPORTER_IMAGE}
    hostname: node-{{.Node.ID}}
    command:
      - --path.rootfs=/host
      - --path.procfs=/host/proc
      - --path.sysfs=/host/sys
      - --collector.textfile.directory=/host/var/local  # scheduled backups write their results there
      - --collector.filesystem.mount-points-exclude=^/(dev|proc|run|sys|var/lib/docker/.+)($$|/)
      # These would describe the container's network. cAdvisor reports the node's.
      - --no-collector.arp
      - --no-collector.conntrack
      - --no-collector.netdev
      - --no-collector.netstat
      - --no-collector.sockstat
    user: "65534:65534"
    volumes: ["/:/host:ro"]
    networks: [inside]
    healthcheck:
      <<: *health
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:9100/"]
    deploy:
      mode: global
      update_config: {<<: *update, parallelism: 5}
      rollback_config: {parallelism: 1}
      resources:
        limits: {cpus: "0.50", memory: 64M, pids: 500}
      labels:
        monsterstack.swarm.audit.5.6: / -- the node exporter measures the node's file systems, read-only and as the user nobody

  cadvisor:
    <<: *confined
    image: ${CADVISOR_IMAGE}
    hostname: cadvisor-{{.Node.ID}}
    command:
      - --docker=unix:///rootfs/run/docker.sock
      - --containerd=/rootfs/run/containerd/containerd.sock
      - --docker_only=true
      - --housekeeping_interval=10s
      - --allow_dynamic_housekeeping=false
      - --disable_metrics=advtcp,cpu_topology,disk,diskIO,hugetlb,memory_numa,percpu,process,referenced_memory,resctrl,sched,tcp,udp
      - --store_container_labels=false
      - --whitelisted_container_labels=com.docker.stack.namespace,com.docker.swarm.service.name,com.docker.swarm.task.name
    user: "0:0"
    cap_add: [DAC_READ_SEARCH]
    volumes: ["/:/rootfs:ro", "/sys:/sys:ro"]
    networks: [inside]
    healthcheck:
      <<: *health
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:8080/healthz"]
    deploy:
      mode: global
      update_config: {<<: *update, parallelism: 5}
      rollback_config: {parallelism: 1}
      resources:
        limits: {cpus: "0.50", memory: "${CADVISOR_MEMORY}", pids: 500}
      labels:
        monsterstack.swarm.audit.4.1: runs as root -- cAdvisor needs root to open the sockets of Docker and containerd
        monsterstack.swarm.audit.5.4: >-
          has more than the default: CAP_DAC_READ_SEARCH --
          cAdvisor reads the files of other users' containers, and has no other capability
        monsterstack.swarm.audit.5.6: >-
          /, /sys --
          cAdvisor reads the node's cgroups, and reaches the sockets of Docker and containerd through the read-only root

  # Swarm's own metrics: replicas, nodes, quorum, releases, certificates.
  swarm:
    <<: *confined
    image: monitoring/swarmwatch
    build:
      context: ../map/swarmwatch
      args: {PYTHON_IMAGE: "${PYTHON_IMAGE}"}
    command: [python3, -m, swarmwatch, metrics]
    environment: {DOCKER_HOST: "tcp://monitoring_socket:2375", PORT: "9100"}
    networks: [inside, engine]
    stop_grace_period: 5s
    healthcheck:
      <<: *health
      test: [CMD, python3, -I, -S, /srv/healthcheck.py]
    deploy:
      placement: *pinned
      update_config: {<<: *update, order: start-first}
      resources:
        limits: {cpus: "0.50", memory: 128M, pids: 200}

  # Read-only access to the managers' API, for `swarm` and for Prometheus's service discovery.
  socket:
    <<: *confined
    image: ${SOCKET_IMAGE}
    command: [haproxy, -W, -db, -f, /run/socket/haproxy.cfg]
    user: "0:0"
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

  # Jobs that run before a release. Without depends_on a first release would start everything else before them.
  check-rules:
    <<: *confined
    image: ${PROMETHEUS_IMAGE}
    entrypoint: [promtool, check, config, /etc/prometheus/prometheus.yml]
    depends_on: [socket]
    configs:
      - {source: prometheus, target: /etc/prometheus/prometheus.yml}
    secrets: [prometheus_password]
    networks: [engine]
    deploy:
      mode: replicated-job
      labels: {monsterstack.swarm.read-only: "true"}
      placement: *pinned

  check-receivers:
    <<: *confined
    image: ${ALERTMANAGER_IMAGE}
    entrypoint: [sh, /check.sh, /run/secrets/alertmanager]
    depends_on: [socket]
    configs:
      - {source: check_receivers, target: /check.sh}
      - {source: messages, target: /etc/alertmanager/messages.tmpl}
    secrets: [alertmanager]
    networks: [engine]
    deploy:
      mode: replicated-job
      labels: {monsterstack.swarm.checks-secrets: "true", monsterstack.swarm.read-only: "true"}
      placement: *pinned

  check-dashboards:
    <<: *confined
    image: monitoring/swarmwatch
    profiles: [grafana]
    entrypoint: [python3, /check.py, /etc/grafana/dashboards]
    depends_on: [socket]
    configs:
      - {source: check_dashboards, target: /check.py}
    networks: [engine]
    deploy:
      mode: replicated-job
      labels: {monsterstack.swarm.read-only: "true"}
      placement: *pinned

networks:
  monitoring: {external: true}
  inside:
    driver: overlay
    driver_opts: {encrypted: "true"}
  engine:
    driver: overlay
    internal: true
    driver_opts: {encrypted: "true"}

volumes:
  prometheus: {}
  alertmanager: {}
  grafana: {}

secrets:
  # definition.yml makes them.
  alertmanager: {external: true}
  grafana_password: {external: true}
  prometheus_password: {external: true}
  web: {external: true}

configs:
  check_dashboards: {file: check_dashboards.py}
  check_receivers: {file: check_receivers.sh}
  datasource: {file: grafana/datasource.yml}
  messages: {file: messages.tmpl}
  prometheus: {file: prometheus.yml}
  provider: {file: grafana/provider.yml}
  socket: {file: ../map/socket.cfg}
