---
# Your own machines: copy this folder, put in your addresses, then
#   ansible-playbook -i inventory/mine site.yml
# Each is a Debian, Ubuntu, Rocky or Alma with SSH, a user that may become root with sudo, and a key that lets you in.
# 192.0.2.0/24 is a range for documentation: replace every address.
managers:           # 1, 3, 5 or 7: more managers make the cluster slower, not safer
  hosts:
    m1:             # the name that Docker shows is the machine's own host name
      ansible_host: 192.0.2.11
      # swarm_advertise_address: 10.0.0.11   # its private address, if the nodes have a network of their own
      zone: paris   # a data centre, a rack, a power line: tasks are spread over zones
    m2:
      ansible_host: 192.0.2.12
      zone: lyon
    m3:
      ansible_host: 192.0.2.13
      zone: lille
workers:
  hosts:
    w1:
      ansible_host: 192.0.2.21
      zone: paris
      node_labels:  # any labels of your own, for placement in your stacks
        disk: ssd
    w2:
      ansible_host: 192.0.2.22
      zone: lyon
    w3:
      ansible_host: 192.0.2.23
      zone: lille
      # node_availability: drain   # active, pause or drain; without it the cluster's own is kept
