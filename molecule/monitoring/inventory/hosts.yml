---
# Three managers, so that a quorum can be at risk and be lost.
managers:
  hosts:
    m1: {ansible_host: 198.18.30.11, zone: a}
    m2: {ansible_host: 198.18.30.12, zone: b}
    # Prometheus is kept away from the registry and from the manager that Ansible works through.
    m3: {ansible_host: 198.18.30.13, zone: c, node_labels: {monitoring.data: "true"}}
