---
# Three managers, so that a quorum can be at risk and be lost.
managers:
  hosts:
    # Prometheus runs on the first machine, because the other two may share a core.
    m1: {ansible_host: 198.18.35.11, zone: a, node_labels: {monitoring.data: "true"}}
    m2: {ansible_host: 198.18.35.12, zone: b}
    m3: {ansible_host: 198.18.35.13, zone: c}
