---
managers:
  hosts:
    m1: {ansible_host: 198.18.11.11, lab_private: 10.111.0.11, zone: a}
workers:
  hosts:
    w1: {ansible_host: 198.18.11.21, lab_private: 10.111.0.21, zone: b, ansible_port: 2222}
