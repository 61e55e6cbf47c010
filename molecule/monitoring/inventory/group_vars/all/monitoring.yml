---
stacks: [monsterstack, edge, monitoring, map, portainer]
other_variables: [own_retention, own_rules]

# The settings for slow servers, as in inventory/lab: many tasks start at once.
swarm_heartbeat_period: 20
stack_timeout: 900

monitoring_env:
  PROMETHEUS_IMAGE: "{{ lab_mirror }}/debian-prometheus:2.53"
  ALERTMANAGER_IMAGE: "{{ lab_mirror }}/debian-alertmanager:0.28"
  NODE_EXPORTER_IMAGE: "{{ lab_mirror }}/debian-node-exporter:1.9"
  CADVISOR_IMAGE: "{{ lab_mirror }}/debian-cadvisor:0.38"
  GRAFANA_IMAGE: "{{ lab_mirror }}/stand-in-grafana:1"
  SOCKET_IMAGE: "{{ lab_mirror }}/debian-haproxy:3.0"
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
  WATCHDOG: true
  RETENTION: "{{ own_retention | default('15d') }}"
  RULES_DIR: "{{ own_rules | default(hostvars.m1.inventory_dir ~ '/../rules') }}"
  DASHBOARDS_DIR: "{{ hostvars.m1.inventory_dir }}/../dashboards"
# The tests' webhook receiver listens at the controller's address.
own_receiver: http://{{ lab_subnet | replace('.0/24', '.254') }}:9099
monitoring_receivers:
  webhook_configs: [{url: "{{ own_receiver }}/alerts"}]
monitoring_heartbeat: "{{ own_receiver }}/heartbeat"

map_env:
  SOCKET_IMAGE: "{{ lab_mirror }}/debian-haproxy:3.0"
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
portainer_env:
  SERVER_IMAGE: "{{ lab_mirror }}/stand-in-portainer:1"
  AGENT_IMAGE: "{{ lab_mirror }}/stand-in-portainer-agent:1"

# Faster updates and fewer health checks: two cores carry these machines.
monsterstack_settings:
  rollout: {delay: 3s, monitor: 36s}
  health: {interval: 15s, timeout: 10s, retries: 1}
  frontend: {replicas: 2, memory: {limit: 128M, reservation: 64M}, cpus: {limit: "0.50", reservation: "0.10"}}
  imagebackend: {replicas: 1}
probe_rate: 5
