---
argument_specs:
  main:
    short_description: One address that is always on a healthy node
    description:
      - Runs keepalived on the nodes of the edge, so that a healthy one holds the virtual IP.
    options:
      virtual_address_addresses:
        type: raw
        default: []
        description:
          - Addresses with the length of their network, V(192.0.2.10/24); one alone may be a text.
          - Without any the role takes itself away again.
      virtual_address_host_info:
        type: dict
        required: true
        description: The result of C(_host_info) for this host.
      virtual_address_nodes:
        type: dict
        default: {}
        description: The addresses by which the nodes that may have it reach each other, by inventory name.
      virtual_address_priority:
        type: int
        description:
          - Of healthy nodes the one with the highest number has the address first, 1 to 254.
          - By default the first of O(virtual_address_nodes) has 1, the last 254, and the others are spread evenly.
          - Two nodes whose numbers are close take the address at the same time.
      virtual_address_id:
        type: int
        default: 51
        description: A number that no other cluster in the same network has, 1 to 255.
      virtual_address_interface:
        type: str
        default: ""
        description: The network interface. By default, each address goes on the interface that is in its network, else on the cluster's.
      virtual_address_health_url:
        type: str
        description: What a healthy node answers with status 200; by default its port 80.
      virtual_address_health_host:
        type: str
        default: edge.invalid
        description: The name by which it is asked.
      virtual_address_notify:
        type: str
        default: ""
        description: A program that keepalived runs where the address comes or goes.
