---
- name: Run preflight
  monsterstack.swarm._survey_steps:
    steps: "{{ __survey_steps }}"
  # For the step `work`: the inputs that site.yml gives these roles.
  vars:
    docker_engine_host: "{{ survey_host }}"
    docker_engine_builds: "{{ inventory_hostname in __cluster.builders }}"
    docker_engine_mtu: "{{ __cluster.mtu }}"
    docker_engine_firewall_nodes: "{{ __cluster.all_addresses }}"
    docker_engine_firewall_data_port: "{{ __cluster.data_port }}"
    docker_engine_firewall_node_ports: "{{ __run.node_ports }}"
    docker_engine_firewall_peer_ports: "{{ __cluster.storage_ports[inventory_hostname] }}"
    swarm_host_info: "{{ survey_host }}"
    registry_credentials_dir: "{{ credentials_folder }}"
    registry_secret_key: "{{ __secret_key }}"
    registry_host_info: "{{ survey_host }}"
    registry_manager: "{{ survey_plan.primary }}"
    registry_nodes: "{{ __managers }}"
    shared_storage_nodes: "{{ hostvars | monsterstack.swarm._node_addresses(__nodes, known_to='nodes') }}"
    shared_storage_host_info: "{{ survey_host }}"
    shared_storage_force: "{{ 'shared-storage' in __run.skipped }}"
    virtual_address_addresses: "{{ __virtual_addresses }}"
    virtual_address_host_info: "{{ survey_host }}"
    virtual_address_nodes: "{{ __cluster.edge_addresses }}"
    volume_backup_host_info: "{{ survey_host }}"
    volume_backup_nodes: "{{ __nodes }}"
    volume_backup_stacks: "{{ __cluster.backups }}"
  register: __survey_result

# A task registers one variable. The results of steps that did not run stay as they are.
- name: Store the results
  ansible.builtin.set_fact:
    __run: "{{ __survey_result.variables.__run }}"
    __cluster: "{{ __survey_result.variables.__cluster }}"
    survey_inputs: "{{ __survey_result.variables.survey_inputs | default(omit) }}"
    survey_fits: "{{ __survey_result.variables.survey_fits | default(omit) }}"
    survey_plan: "{{ __survey_result.variables.survey_plan | default(omit) }}"
    survey_credentials_plan: "{{ __survey_result.variables.survey_credentials_plan | default(omit) }}"
    survey_work: "{{ __survey_result.variables.survey_work | default(omit) }}"
    survey_owners: "{{ __survey_result.variables.survey_owners | default(omit) }}"
    survey_guest_commands: "{{ __survey_result.variables.survey_guest_commands | default(omit) }}"
    survey_backup_commands: "{{ __survey_result.variables.survey_backup_commands | default(omit) }}"
    survey_new_hosts: "{{ __survey_result.variables.survey_new_hosts | default(omit) }}"
