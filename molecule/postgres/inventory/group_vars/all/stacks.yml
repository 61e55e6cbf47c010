---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../stacks"
stacks: [ledger, postgres, monitoring]
node_labels:
  postgres: "{{ inventory_hostname in suite_members | default('m1,m2,m3') }}"
other_variables: [suite_members]

postgres_env:
  DEBIAN_IMAGE: "{{ lab_mirror }}/debian-patroni:17"
  REPOSITORY: s3://198.18.40.254:9000/backups/postgres
  START_PERIOD: 5m
postgres_repository_login:
  access_key: backups
  secret_key: the-secret-key-of-the-tests
  ca: "{{ lookup('ansible.builtin.env', 'SUITE_S3_CERTIFICATE') }}"
postgres_proxy_image: "{{ lab_mirror }}/debian-haproxy:3.0"
ledger_env:
  IMAGE: "{{ lab_mirror }}/debian-patroni:17"

monitoring_env:
  PROMETHEUS_IMAGE: "{{ lab_mirror }}/debian-prometheus:2.53"
  ALERTMANAGER_IMAGE: "{{ lab_mirror }}/debian-alertmanager:0.28"
  NODE_EXPORTER_IMAGE: "{{ lab_mirror }}/debian-node-exporter:1.9"
  CADVISOR_IMAGE: "{{ lab_mirror }}/debian-cadvisor:0.38"
  SOCKET_IMAGE: "{{ lab_mirror }}/debian-haproxy:3.0"
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
  GRAFANA: false
  WATCHDOG: true
# The tests listen there, on the controller.
monitoring_receivers:
  webhook_configs: [{url: "http://198.18.40.254:9099/alerts"}]
