---
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files: [rules.yml]

alerting:
  alertmanagers:
    - static_configs: [{targets: ["monitoring_watchdog-alertmanager:9093"]}]
      basic_auth: &login {username: admin, password_file: /run/secrets/prometheus_password}

# Each job has one target, with the name and state of the monitoring node as labels. A drained node has no target.
scrape_configs:
  - job_name: prometheus
    basic_auth: *login
    dockerswarm_sd_configs: &nodes
      - {host: "tcp://monitoring_socket:2375", role: nodes, refresh_interval: 10s}
    relabel_configs:
      - &pinned {source_labels: [__meta_dockerswarm_node_label_monitoring_data], regex: "(?i)true", action: keep}
      - &active {source_labels: [__meta_dockerswarm_node_availability], regex: drain, action: drop}
      - &node {source_labels: [__meta_dockerswarm_node_hostname], target_label: node}
      - &state {source_labels: [__meta_dockerswarm_node_status], target_label: state}
      - {target_label: __address__, replacement: "monitoring_prometheus:9090"}
    metric_relabel_configs: &only_up
      - {source_labels: [__name__], regex: .+, action: drop}

  - job_name: alertmanager
    basic_auth: *login
    dockerswarm_sd_configs: *nodes
    relabel_configs:
      - *pinned
      - *active
      - *node
      - *state
      - {target_label: __address__, replacement: "monitoring_alertmanager:9093"}
    metric_relabel_configs: *only_up
