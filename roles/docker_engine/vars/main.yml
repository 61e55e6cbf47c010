---
# What is done on this host (module_utils/hosts/engine_plan.py).
__docker_engine_plan: "{{ docker_engine_host | monsterstack.swarm._engine_plan(inventory_hostname,
  packages=docker_engine_packages, python_packages=docker_engine_python_packages,
  settings={'config': docker_engine_config, 'mirrors': docker_engine_registry_mirrors, 'insecure': docker_engine_insecure_registries,
    'log_max_size': docker_engine_log_max_size, 'log_max_file': docker_engine_log_max_file | int, 'mtu': docker_engine_mtu | int},
  source=docker_engine_source, version=docker_engine_version, builds=docker_engine_builds | bool,
  peers={'nodes': docker_engine_firewall_nodes, 'data_port': docker_engine_firewall_data_port | int,
    'ports': docker_engine_firewall_peer_ports, 'vrrp': virtual_address is defined} if docker_engine_open_ports | bool else none,
  closed=__docker_engine_closed if docker_engine_firewall_nodes else none,
  sysctl=docker_engine_sysctl, firewall=docker_engine_firewall | bool,
  idle={'timeout': docker_engine_idle_timeout, 'program': __docker_engine_sources['idle_timeout.py']}, workarounds=__docker_engine_sources,
  updates=docker_engine_security_updates | string, metrics=true, take_over=docker_engine_take_over | bool, dry=ansible_check_mode) }}"
# No part of that plan, because who only changes the engine's settings gives no inputs for the rules. They are looked up:
# named here they would be made on every host, also where the firewall is off.
__docker_engine_guards: "{{ lookup('ansible.builtin.vars', '__docker_engine_firewall_differs') if docker_engine_firewall | bool
  else __docker_engine_firewall_unit in docker_engine_host.files }}"

__docker_engine_closed:
  sources: "{{ docker_engine_firewall_nodes + [docker_engine_swarm_ports_from] | flatten }}"
  data_port: "{{ docker_engine_firewall_data_port | int }}"
  ports: "{{ docker_engine_firewall_node_ports }}"

__docker_engine_sources:
  idle_timeout.py: "{{ lookup('ansible.builtin.file', role_path ~ '/files/idle_timeout.py', rstrip=false) }}"
  missed_stops.py: "{{ lookup('ansible.builtin.file', role_path ~ '/files/missed_stops.py', rstrip=false) }}"

# For preflight's work_plan.py.
docker_engine_needs: "{{ {'work': __docker_engine_plan.parts | length > 0 or __docker_engine_guards, 'turn': __docker_engine_plan.restarts,
  'kept': __docker_engine_plan.kept, 'refusals': __docker_engine_plan.refusals} }}"

__docker_engine_manager: "{{ __docker_engine_plan.distribution.package_manager }}"
__docker_engine_repository: "{{ docker_engine_repository_url }}/{{ __docker_engine_plan.distribution.repository }}"
__docker_engine_fingerprint: "{{ docker_engine_repository_fingerprint | default(__docker_engine_plan.distribution.fingerprint, true) }}"
__docker_engine_key: /etc/monsterstack-swarm-docker.asc
# What follows the pinned version in a package's: 28.5 is 28.5.*, and 28.5.2 is 28.5.2-*.
__docker_engine_pin: "{{ docker_engine_version }}[.-]*"
# The version for `__docker_engine_names`, after choose.yml.
__docker_engine_release: "{{ __docker_engine_offered.stdout_lines | monsterstack.swarm._engine_release(names=__docker_engine_names,
  manager=__docker_engine_manager, pin=docker_engine_version, encrypted=swarm_encryption | default(true) | bool,
  installed=docker_engine_host.engine.version) }}"

__docker_engine_firewall_unit: /etc/systemd/system/monsterstack-swarm-firewall.service
__docker_engine_firewall_unit_text: "{{ lookup('ansible.builtin.file', role_path ~ '/files/firewall.service', rstrip=false) }}"
__docker_engine_firewall_path: /etc/monsterstack-swarm-firewall.nft
__docker_engine_ssh_ports: "{{ [docker_engine_firewall_ssh_port | int] + docker_engine_host.ssh.ports }}"
__docker_engine_firewall_text: "{{ docker_engine_firewall_nodes | monsterstack.swarm._firewall_rules(ssh_ports=__docker_engine_ssh_ports,
  data_port=docker_engine_firewall_data_port | int,
  published_from=docker_engine_published_from, extra=docker_engine_firewall_rules, peer_ports=docker_engine_firewall_peer_ports) }}"
# The files, or what is in force now and at the next boot.
__docker_engine_firewall_differs: "{{ not (docker_engine_host.firewall.loaded and docker_engine_host.firewall.enabled)
  or docker_engine_host.files[__docker_engine_firewall_path] | default('') != __docker_engine_firewall_text | hash('sha256')
  or docker_engine_host.files[__docker_engine_firewall_unit] | default('') != __docker_engine_firewall_unit_text | hash('sha256') }}"
