---
- name: Look for PostgreSQL's data on every node
  monsterstack.swarm._postgres_seed:
    call: inspect
  register: __postgres_disk

- name: Let one member create the cluster if no node has it
  monsterstack.swarm._postgres_seed:
    call: create
    arguments:
      results: "{{ dict(__nodes | zip(__nodes | map('extract', hostvars) | map(attribute='__postgres_disk', default={}))) }}"
      host: "{{ inventory_hostname }}"
      members: "{{ __cluster.postgres }}"
      swarm_nodes: "{{ hostvars[preflight_plan.primary].preflight_host.swarm.nodes }}"
      was_released: "{{ hostvars[preflight_plan.primary].preflight_host.releases.postgres.current | default(none) is truthy }}"
      accepts_loss: "{{ data | default('') == 'lost' }}"
  when:
    - inventory_hostname in __cluster.postgres
    # A dry run installs no engine, so it cannot inspect a new node.
    - not ansible_check_mode or __nodes | map('extract', hostvars) | selectattr('__postgres_disk', 'undefined') | length == 0
