---
global:
  scrape_interval: 15s
  evaluation_interval: 10s

rule_files: [/etc/prometheus/rules/swarm/*, /etc/prometheus/rules/custom/*]

alerting:
  alertmanagers:
    - static_configs: [{targets: ["monitoring_alertmanager:9093"]}]
      basic_auth: &login {username: admin, password_file: /run/secrets/prometheus_password}

# While the managers do not answer, Prometheus keeps the targets that it discovered last.
scrape_configs:
  - job_name: prometheus
    basic_auth: *login
    static_configs: [{targets: ["127.0.0.1:9090"]}]

  - job_name: alertmanager
    basic_auth: *login
    static_configs: [{targets: ["monitoring_alertmanager:9093"]}]

  - job_name: swarm
    scrape_interval: 5s  # a node's failure is seen here first
    static_configs: [{targets: ["monitoring_swarm:9100"]}]

  # One target for each member of the swarm, dead or alive. The exporters' host names have the node's ID.
  - job_name: node
    dockerswarm_sd_configs: &nodes
      - {host: "tcp://monitoring_socket:2375", role: nodes, refresh_interval: 30s}
    relabel_configs:
      - {source_labels: [__meta_dockerswarm_node_id], target_label: __address__, replacement: "node-$1:9100"}
      - &node {source_labels: [__meta_dockerswarm_node_hostname], target_label: node}

  - job_name: cadvisor
    honor_timestamps: false  # with cAdvisor's own, a task's series would outlive it by five minutes
    dockerswarm_sd_configs: *nodes
    relabel_configs:
      - {source_labels: [__meta_dockerswarm_node_id], target_label: __address__, replacement: "cadvisor-$1:8080"}
      - *node
    metric_relabel_configs:
      - source_labels: [__name__]
        regex: container_(cpu_(usage|cfs)_.*|memory_(working_set_bytes|rss)|spec_memory_limit_bytes|network_.*_bytes_total|start_time_seconds)
        action: keep
      - {source_labels: [container_label_com_docker_stack_namespace], target_label: stack}
      - {source_labels: [container_label_com_docker_swarm_service_name], target_label: service}
      - {source_labels: [container_label_com_docker_swarm_task_name], target_label: task}
      - {regex: container_label_.*|image, action: labeldrop}

  - job_name: edge
    dockerswarm_sd_configs: &tasks
      - host: tcp://monitoring_socket:2375
        role: tasks
        refresh_interval: 15s
        filters: [{name: desired-state, values: [running]}]
    relabel_configs:
      - source_labels: [__meta_dockerswarm_service_name, __meta_dockerswarm_network_name, __meta_dockerswarm_task_state]
        regex: edge_proxy;edge;running
        action: keep
      - {source_labels: [__address__], regex: "(.+):[0-9]+", target_label: __address__, replacement: "$1:8082"}
      - *node

  # Services with the label prometheus.port in the network `monitoring`. Discovery lists a task once for each network and
  # published port: one network is kept, and the copies become one target when they get the same port.
  - job_name: tasks
    dockerswarm_sd_configs: *tasks
    relabel_configs:
      - source_labels: [__meta_dockerswarm_service_label_prometheus_port, __meta_dockerswarm_network_name, __meta_dockerswarm_task_state]
        regex: "[0-9]+;monitoring;running"
        action: keep
      - source_labels: [__address__, __meta_dockerswarm_service_label_prometheus_port]
        regex: "(.+):[0-9]+;(.+)"
        target_label: __address__
        replacement: "$1:$2"
      - {source_labels: [__meta_dockerswarm_service_label_prometheus_path], regex: (.+), target_label: __metrics_path__}
      - {source_labels: [__meta_dockerswarm_service_label_com_docker_stack_namespace], target_label: stack}
      - {source_labels: [__meta_dockerswarm_service_name], target_label: service}
      - *node
