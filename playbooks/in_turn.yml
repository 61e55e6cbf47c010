---
# One node after the other of those in the group wants_turn: its work moved off, something done, its
# work given back. The first failure ends it, with the node put back where that is possible.
# The preflight has locked the cluster.
- name: Select the nodes to maintain
  hosts: "{{ 'managers:~(managers|workers)$' if 'wants_turn' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Order the nodes
      ansible.builtin.include_role:
        name: monsterstack.swarm.preflight
        tasks_from: turns.yml

- name: Maintain one node at a time
  hosts: "{{ 'in_turn' if 'in_turn' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  serial: 1  # so that quorum and capacity survive
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  vars:
    __through: "{{ ([preflight_plan.primary] + (__managers | select('in', preflight_plan.already)))
      | reject('equalto', inventory_hostname) | first | default(inventory_hostname) }}"
    __own_addresses: "{{ (hostvars | monsterstack.swarm._node_addresses([inventory_hostname], known_to=__run.asked_by)).values() | list }}"
    # The next node's probe comes through this one, so without a smoke test the probe's own page has to respond first.
    __checks: "{{ __inputs.smoke[:1] or ([{'name': 'the probe', 'path': '/'} | combine(__inputs.probe)] if __inputs.probe is not none else []) }}"
    __has_page: "{{ hostvars[__through].preflight_host.stacks[__stack] is defined and __stack not in __cluster.stopped }}"
  pre_tasks:
    - name: Save a copy of the data outside volumes
      monsterstack.swarm._container_save:
        call: save
  roles:
    - role: monsterstack.swarm.node_turn
      # maintenance.yml alone takes the word `do`; site.yml comes here with engines that get new settings.
      node_turn_do: "{{ [__run.here, do | expanduser] | path_join if do | default('') is search('[.]ya?ml$') else do | default('engine') }}"
      node_turn_id: "{{ preflight_plan.node_ids[inventory_hostname] }}"
      node_turn_through: "{{ __through }}"
      node_turn_force: "{{ __force }}"
      node_turn_probe: "{{ __endpoint.wanted_probe | monsterstack.swarm._probe_part(inventory_hostname, without=__own_addresses) }}"
      # A host that stays on: where the only manager has its turn, any other node.
      node_turn_probe_through: "{{ ([__through] + __present) | reject('equalto', inventory_hostname) | first | default(inventory_hostname) }}"
      node_turn_fail_on_loss: "{{ __run.fail_on_loss }}"
      # After a drain, a task with a port in mode host may run on another node.
      node_turn_smoke: "{{ {'asked_from': __run.asked_from, 'checks': __checks,
        'port': 0 if __endpoint.host_mode else __inputs.port,
        'addresses': __own_addresses,
        'inside': (hostvars | monsterstack.swarm._node_addresses([inventory_hostname], known_to='nodes')).values() | list,
        'edge': __endpoint.edge | combine({'addresses': __own_addresses})
        if __endpoint.edge and inventory_hostname in __cluster.edge_addresses else none}
        if __checks | length > 0 and __has_page else {} }}"
      node_turn_credentials_dir: "{{ credentials_folder }}"
      vars:
        docker_engine_mtu: "{{ __cluster.mtu }}"

- name: Print the probe's reports
  hosts: "{{ 'swarm_primary' if 'in_turn' in groups or do is defined else 'all:!all' }}"
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Print the report of each node
      monsterstack.swarm.say:
        lines: "{{ groups['in_turn'] | map('extract', hostvars, 'node_turn_cost') if 'in_turn' in groups else do ~ ': no node needs it.' }}"
