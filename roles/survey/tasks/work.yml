---
- name: Find the hosts on which the roles have something to do
  monsterstack.swarm.work_plan:
    # Before there is a cluster the registry has work anyway.
    roles: "{{ survey_roles | reject('in', [] if survey_plan.exists else ['registry']) }}"
  vars:
    docker_engine_host: "{{ survey_host }}"
    docker_engine_builds: "{{ __builds }}"
    docker_engine_mtu: "{{ __mtu }}"
    docker_engine_firewall_nodes: "{{ hostvars | monsterstack.swarm.node_set(__nodes) }}"
    docker_engine_firewall_data_port: "{{ __data_port }}"
    docker_engine_firewall_node_ports: "{{ __node_ports }}"
    docker_engine_firewall_peer_ports: "{{ __storage_ports }}"
    swarm_host_info: "{{ survey_host }}"
    registry_credentials_dir: "{{ credentials_folder }}"
    registry_secret_key: "{{ __secret_key }}"
    registry_host_info: "{{ survey_host }}"
    registry_manager: "{{ survey_plan.primary }}"
    registry_nodes: "{{ __managers }}"
    shared_storage_nodes: "{{ hostvars | monsterstack.swarm.node_addresses(__nodes, known_to='nodes') }}"
    shared_storage_host_info: "{{ survey_host }}"
    shared_storage_force: "{{ __force }}"
    virtual_address_addresses: "{{ virtual_address | default([]) }}"
    virtual_address_host_info: "{{ survey_host }}"
    virtual_address_nodes: "{{ __edge_addresses }}"
    volume_backup_host_info: "{{ survey_host }}"
    volume_backup_nodes: "{{ __nodes }}"
    volume_backup_stacks: "{{ dict(survey_inputs.stacks | zip(survey_inputs.stacks.values() | map(attribute='backup'))) }}"
  register: survey_work
  run_once: true
  when: survey_roles | length > 0
