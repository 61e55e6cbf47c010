---
- name: Run preflight
  monsterstack.swarm._controller:
    call: preflight.run_steps
    arguments:
      steps: "{{ __preflight_steps }}"
  # For the step `work`: the inputs that site.yml gives these roles.
  vars:
    docker_engine_host: "{{ preflight_host }}"
    docker_engine_builds: "{{ inventory_hostname in __cluster.builders }}"
    docker_engine_mtu: "{{ __cluster.mtu }}"
    docker_engine_firewall_nodes: "{{ __cluster.all_addresses }}"
    docker_engine_firewall_data_port: "{{ __cluster.data_port }}"
    docker_engine_firewall_node_ports: "{{ __run.node_ports }}"
    docker_engine_firewall_peer_ports: "{{ __cluster.storage_ports[inventory_hostname] }}"
    swarm_host_info: "{{ preflight_host }}"
    registry_credentials_dir: "{{ credentials_folder }}"
    registry_secret_key: "{{ __secret_key }}"
    registry_host_info: "{{ preflight_host }}"
    registry_manager: "{{ preflight_plan.primary }}"
    registry_nodes: "{{ __managers }}"
    shared_storage_nodes: "{{ hostvars | monsterstack.swarm._node_addresses(__nodes, known_to='nodes') }}"
    shared_storage_host_info: "{{ preflight_host }}"
    shared_storage_force: "{{ 'shared-storage' in __run.skipped }}"
    virtual_address_addresses: "{{ __virtual_addresses }}"
    virtual_address_host_info: "{{ preflight_host }}"
    virtual_address_nodes: "{{ __cluster.edge_addresses }}"
    volume_backup_host_info: "{{ preflight_host }}"
    volume_backup_nodes: "{{ __nodes }}"
    volume_backup_stacks: "{{ __cluster.backups }}"
  register: __preflight_result

# A task registers one variable. The results of steps that did not run stay as they are.
- name: Store the results
  ansible.builtin.set_fact:
    __run: "{{ __preflight_result.variables.__run }}"
    __cluster: "{{ __preflight_result.variables.__cluster }}"
    preflight_inputs: "{{ __preflight_result.variables.preflight_inputs | default(omit) }}"
    preflight_fits: "{{ __preflight_result.variables.preflight_fits | default(omit) }}"
    preflight_plan: "{{ __preflight_result.variables.preflight_plan | default(omit) }}"
    preflight_credentials_plan: "{{ __preflight_result.variables.preflight_credentials_plan | default(omit) }}"
    preflight_work: "{{ __preflight_result.variables.preflight_work | default(omit) }}"
    preflight_owners: "{{ __preflight_result.variables.preflight_owners | default(omit) }}"
    preflight_guest_commands: "{{ __preflight_result.variables.preflight_guest_commands | default(omit) }}"
    preflight_backup_commands: "{{ __preflight_result.variables.preflight_backup_commands | default(omit) }}"
    preflight_new_hosts: "{{ __preflight_result.variables.preflight_new_hosts | default(omit) }}"
