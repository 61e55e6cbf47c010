---
- name: Move PostgreSQL's primary off the node
  monsterstack.swarm._pgcluster:
    call: execute
    arguments:
      command: leave
      request: {for_good: true}
  delegate_to: "{{ item }}"
  loop: "{{ [] if __force else __alive | map(attribute='name') | select('in', __cluster.postgres) }}"

- name: Drain the node and leave the swarm
  ansible.builtin.import_role:
    name: monsterstack.swarm.swarm
    tasks_from: leave.yml
  vars:
    swarm_plan: "{{ preflight_plan }}"
    swarm_force: "{{ __force }}"

# Else keepalived there would go on with it, and find a later web server healthy.
- name: Remove the virtual IP from the node
  ansible.builtin.include_role:
    name: monsterstack.swarm.virtual_address
    tasks_from: leave.yml
    apply:
      delegate_to: "{{ __run.named_nodes[0] }}"
  when: __alive | length > 0 and hostvars[__run.named_nodes[0]].preflight_host.files['/etc/monsterstack-swarm-address'] is defined

- name: Remove the node from the swarm's node list
  ansible.builtin.import_role:
    name: monsterstack.swarm.swarm
    tasks_from: forget.yml
  vars:
    swarm_plan: "{{ preflight_plan }}"
    swarm_nodes: "{{ hostvars | monsterstack.swarm._node_specs(__present | reject('in', __run.named_nodes) | list
      | select('in', preflight_plan.already) | list, __cluster.pins) }}"
