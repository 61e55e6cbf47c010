---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../../shared/stacks"
stacks: [kiosk]

# Nodes are reached by one network and live in another, as in most clouds.
swarm_advertise_address: "{{ lab_private }}"
swarm_data_path_port: 7777
# A fault that lasts for one run of doctor.yml moves no task.
swarm_heartbeat_period: 20
# A lost endpoint stays until the doctor has named it.
swarm_repair_endpoints: false

# The lab's repository in place of Docker's.
docker_engine_repository_url: http://198.18.11.1:8080
docker_engine_repository_fingerprint: "{{ lookup('ansible.builtin.file', lab_folder ~ '/repository/fingerprint') }}"
