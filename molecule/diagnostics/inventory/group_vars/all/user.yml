---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../../shared/stacks"
stacks: [kiosk]

docker_engine_firewall: true
# Nodes are reached by one network and live in another, as in most clouds.
swarm_advertise_address: "{{ lab_private }}"
swarm_data_path_port: 7777
# A fault that lasts for one run of doctor.yml moves no task.
swarm_heartbeat_period: 20
