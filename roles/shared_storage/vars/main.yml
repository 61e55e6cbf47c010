---
__shared_storage_servers: "{{ [shared_storage_servers] | flatten | select | map('string') | list }}"
# Servers that are in the inventory, by the address that Ansible reaches them at. A node's own address counts more.
__shared_storage_hosts: "{{ __shared_storage_servers | select('in', groups['all']) | list }}"
# module_utils/volumes/storage.py
__shared_storage_plan: "{{ shared_storage_host_info | monsterstack.swarm._storage_plan(inventory_hostname,
  {'kind': shared_storage_type, 'servers': __shared_storage_servers, 'path': shared_storage_path, 'volume': shared_storage_volume,
  'options': shared_storage_options, 'nodes': shared_storage_nodes, 'force': shared_storage_force | bool,
  'hosts': hostvars | monsterstack.swarm._node_addresses(__shared_storage_hosts, known_to='controller')}) }}"

# For preflight's work_plan.py. The plan is looked up, because it reads all nodes.
shared_storage_needs: "{{ lookup('ansible.builtin.vars', '__shared_storage_plan') if shared_storage_type or shared_storage_servers
  or '/etc/monsterstack-swarm-storage-source' in shared_storage_host_info.files else {'work': false} }}"

__shared_storage_manager: "{{ shared_storage_host_info.os.package_manager | default(ansible_facts.pkg_mgr) }}"
