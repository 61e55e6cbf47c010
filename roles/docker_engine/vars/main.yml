---
# Parts of the role in which something is to be done on this host. The rules are looked up: named here they would be
# made on every host, also where the firewall is off.
__docker_engine_parts: "{{
  (['install'] if __docker_engine_missing_packages or not docker_engine_host.engine.running else [])
  + (['configure'] if __docker_engine_settings_differ and not __docker_engine_kept else [])
  + (['kernel'] if docker_engine_host.files[__docker_engine_sysctl_path] | default('')
      != __docker_engine_sysctl_text | hash('sha256') and not __docker_engine_kept else [])
  + (['firewall'] if (lookup('ansible.builtin.vars', '__docker_engine_firewall_differs') if docker_engine_firewall | bool
      else __docker_engine_firewall_unit in docker_engine_host.files) else []) }}"

# Packages of what host_info did not find.
__docker_engine_missing_packages: "{{
  ([] if docker_engine_host.engine.installed else docker_engine_packages)
  + (['nftables'] if docker_engine_firewall | bool and not docker_engine_host.commands.nft else [])
  + ([] if docker_engine_host.python_libraries.values() | min else docker_engine_python_packages) }}"

# What an engine is made of, as far as it is installed (after package_facts).
__docker_engine_upgradable: "{{ ['docker.io', 'docker-cli', 'docker-buildx', 'docker-ce', 'docker-ce-cli', 'docker-buildx-plugin', 'containerd',
  'containerd.io', 'runc'] | select('in', ansible_facts.packages | default({})) | list }}"

__docker_engine_daemon_json: "{{ docker_engine_host.engine.daemon_json | default({}, true)
  | monsterstack.swarm.engine_settings(docker_engine_config, mirrors=docker_engine_registry_mirrors,
  insecure=docker_engine_insecure_registries, log_max_size=docker_engine_log_max_size,
  log_max_file=docker_engine_log_max_file | int, flags=docker_engine_host.engine.flags) }}"

# The file, or what the engine that runs has read of it.
__docker_engine_settings_differ: "{{ docker_engine_host.engine.settings_unread
  or docker_engine_host.engine.daemon_json | default({}, true) != __docker_engine_daemon_json }}"

__docker_engine_in_cluster: "{{ docker_engine_host.engine.running and docker_engine_host.swarm.state != 'inactive' }}"

# Whether somebody else set up this engine, which has containers or is in a cluster, and it has other settings than it would
# get here. By the file of kernel settings: this role writes it on every host, on a new one before that joins a cluster.
# The rest is looked up, because a variable would be computed also where the file is there.
__docker_engine_kept: "{{ __docker_engine_sysctl_path not in docker_engine_host.files and lookup('ansible.builtin.vars', '__docker_engine_foreign') }}"
__docker_engine_foreign: "{{ not docker_engine_take_over | bool and (__docker_engine_in_cluster or docker_engine_host.engine.containers > 0)
  and __docker_engine_settings_differ }}"

# Whether the engine of a running cluster would be restarted. A dry run shows the change in its usual place, unless it is about
# restarts alone.
__docker_engine_restarts: "{{ (docker_engine_take_over | bool or not ansible_check_mode) and __docker_engine_in_cluster and __docker_engine_settings_differ
  and not __docker_engine_kept }}"

# In which groups the tasks changes.yml put the host.
__docker_engine_groups: "{{ ([docker_engine_kept_group] if __docker_engine_kept and docker_engine_kept_group else [])
  + ([docker_engine_changes_group] if __docker_engine_restarts
  else [docker_engine_work_group] if docker_engine_work_group and __docker_engine_parts else []) }}"

__docker_engine_sysctl_path: /etc/sysctl.d/90-monsterstack-swarm.conf
__docker_engine_sysctl_text: |
  # Written by monsterstack.swarm: edits are lost with its next run.
  {% for key, value in docker_engine_sysctl | dictsort %}
  {{ key }} = {{ value }}
  {% endfor %}
__docker_engine_sysctl_words: "{{ docker_engine_sysctl.keys() | zip(docker_engine_sysctl.values()) | map('join', '=') | list }}"

__docker_engine_firewall_unit: /etc/systemd/system/monsterstack-swarm-firewall.service
__docker_engine_firewall_unit_text: "{{ lookup('ansible.builtin.file', role_path ~ '/files/firewall.service', rstrip=false) }}"
__docker_engine_firewall_path: /etc/monsterstack-swarm-firewall.nft
__docker_engine_ssh_ports: "{{ [docker_engine_firewall_ssh_port | int] + docker_engine_host.ssh.ports }}"
__docker_engine_firewall_text: "{{ docker_engine_firewall_nodes | monsterstack.swarm.firewall_rules(ssh_ports=__docker_engine_ssh_ports,
  data_port=docker_engine_firewall_data_port | int, node_ports=docker_engine_firewall_node_ports | map('int') | list,
  published_from=docker_engine_published_from, extra=docker_engine_firewall_rules) }}"
# The files, or what is in force now and at the next boot.
__docker_engine_firewall_differs: "{{ not (docker_engine_host.firewall.loaded and docker_engine_host.firewall.enabled)
  or docker_engine_host.files[__docker_engine_firewall_path] | default('') != __docker_engine_firewall_text | hash('sha256')
  or docker_engine_host.files[__docker_engine_firewall_unit] | default('') != __docker_engine_firewall_unit_text | hash('sha256') }}"
