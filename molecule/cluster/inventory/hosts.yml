---
managers:
  hosts:
    m1: {ansible_host: 198.18.5.11, zone: a}
    m2: {ansible_host: 198.18.5.12, zone: b}
    m3: {ansible_host: 198.18.5.13, zone: c}
# Two, so that a worker's tasks have a place to go, and a lost manager takes no task with it.
workers:
  hosts:
    w1: {ansible_host: 198.18.5.21, zone: a}
    w2: {ansible_host: 198.18.5.22, zone: b}
