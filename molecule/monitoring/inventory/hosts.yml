---
# On three managers, the idle tasks of these five stacks would use up two slow cores.
managers:
  hosts:
    m1: {ansible_host: 198.18.30.11, zone: a}
workers:
  hosts:
    w1: {ansible_host: 198.18.30.12, zone: b, node_labels: {monitoring.data: "true"}}
