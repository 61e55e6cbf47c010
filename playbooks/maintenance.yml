---
# ansible-playbook playbooks/maintenance.yml -e do=reboot [-e node=w1,w2]: one node after the other,
# without work on it. do: reboot, patch, restart, upgrade, engine, nothing, or a file of tasks of your own.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_from_record: true
    preflight_turns: true
    preflight_operation: maintenance
    preflight_lock: cluster

- name: Find the nodes that need maintenance
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true  # no node is drained if another one cannot be upgraded
  vars_files: [vars/common.yml]
  vars:
    # These operations skip the nodes that do not need them, which a file of the role docker_engine decides.
    __selections: {engine: changes.yml, upgrade: upgrades.yml, patch: patches.yml}
    __wanted: "{{ inventory_hostname in (__run.named_nodes or __present) }}"
    # Work on it was begun and never ended: packages may be new already, and the programs that run old.
    __begun: "{{ hostvars[preflight_plan.primary].preflight_host.swarm.nodes | selectattr('id', 'equalto',
      preflight_plan.node_ids[inventory_hostname] | default('')) | map(attribute='labels')
      | select('contains', 'monsterstack.swarm.maintenance') | length > 0 }}"
  tasks:
    - name: Select the nodes with new engine settings or packages
      ansible.builtin.include_role:
        name: monsterstack.swarm.docker_engine
        tasks_from: "{{ __selections[do] | default('changes.yml') }}"
      vars:
        docker_engine_host: "{{ preflight_host }}"
        docker_engine_mtu: "{{ __cluster.mtu }}"
        docker_engine_changes_group: wants_turn
        docker_engine_take_over: true
      when: do in __selections and __wanted

    - name: Select the nodes for other or unfinished maintenance
      ansible.builtin.group_by:
        key: wants_turn
      changed_when: false
      when: __wanted and (do not in __selections or __begun)

- name: Maintain one node at a time
  ansible.builtin.import_playbook: in_turn.yml

- name: Rebalance the tasks
  hosts: "{{ 'swarm_primary' if 'in_turn' in groups and rebalance | default(true) | bool else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.guard
      guard_cluster: true
      guard_probe: "{{ __endpoint.wanted_probe | monsterstack.swarm._probe_part('rebalance') }}"
      guard_work: {name: monsterstack.swarm.stack, tasks_from: spread.yml}
      guard_refusal: "{{ 'The tasks are spread, but %s requests failed (fail_on_loss).' if __run.fail_on_loss else '' }}"
      vars:
        stack_name: "{{ __stack }}"
        stack_services: "{{ __run.services }}"
        stack_saves_data: true  # the maintenance is done, and must not end as a rejection

- name: Unlock the cluster if nothing was rebalanced
  hosts: "{{ 'all:!all' if 'in_turn' in groups and rebalance | default(true) | bool else 'swarm_primary' }}"
  become: true
  gather_facts: false
  roles:
    - role: monsterstack.swarm.guard
      guard_cluster: true
      guard_work: nothing.yml
