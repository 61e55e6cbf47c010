---
# Addresses that one of the nodes has, each with the length of its network: 192.0.2.10/24. An
# address of IPv6 may stand beside one of IPv4. None: the role takes itself away again.
virtual_address_addresses: []

# What `monsterstack.swarm._host_info` said of this host; the playbook asks once and hands it on.
# virtual_address_host_info: {}

# The addresses by which the nodes that may have it reach each other, by their inventory names.
virtual_address_nodes: {}

# Of healthy nodes the one with the highest number has the address first, 1 to 254. It stays where it
# is until that node fails or stops. A node waits 0.8 ms less for each point, and two that wait
# equally long both take the address. So the numbers are as far apart as they can be, and the first
# node, which also builds and has the registry, has the lowest.
virtual_address_priority: "{{ 1 + 253 * (virtual_address_nodes | list).index(inventory_hostname) // ([virtual_address_nodes | length - 1, 1] | max)
  if inventory_hostname in virtual_address_nodes else 1 }}"

# Two clusters in one network need two numbers (1 to 255).
virtual_address_id: 51

# The network interface. By default, each address goes on the interface that is in its network, else on the cluster's.
virtual_address_interface: ""

# What a healthy node answers with status 200, and by which name it is asked.
virtual_address_health_url: http://{{ virtual_address_nodes[inventory_hostname] }}/ping
virtual_address_health_host: edge.invalid

# A program that runs where the address comes or goes (keepalived's `notify`), for clouds in which an
# address is moved by calling their API. It gets INSTANCE, its name, and MASTER, BACKUP or FAULT.
virtual_address_notify: ""
