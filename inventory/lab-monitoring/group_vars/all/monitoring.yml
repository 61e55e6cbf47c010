---
# The machines and credentials of inventory/lab, whose variables are read first, with monitoring and the map.
stacks: [monsterstack, edge, monitoring, map]
credentials_dir: "{{ inventory_dir | default(hostvars[groups['managers'][0]].inventory_dir) | dirname }}/credentials/lab"
monitoring_env:
  DOMAIN: localhost
  GRAFANA: false  # the lab's images come from Debian, which has no Grafana
  PROMETHEUS_IMAGE: "{{ lab_mirror }}/debian-prometheus:2.53"
  ALERTMANAGER_IMAGE: "{{ lab_mirror }}/debian-alertmanager:0.28"
  NODE_EXPORTER_IMAGE: "{{ lab_mirror }}/debian-node-exporter:1.9"
  CADVISOR_IMAGE: "{{ lab_mirror }}/debian-cadvisor:0.38"
  SOCKET_IMAGE: "{{ lab_mirror }}/debian-haproxy:3.0"
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
map_env:
  DOMAIN: localhost
  SOCKET_IMAGE: "{{ lab_mirror }}/debian-haproxy:3.0"
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"

lab_image_store: overlay2  # Debian's cAdvisor sees no container in the containerd store
