---
# Called by name, on every node after remove.yml.
- name: Remove data | Clean up the node
  monsterstack.swarm.stack_absent:
    stack: "{{ stack_name }}"
    scope: volumes
    gone: "{{ stack_gone }}"
    keep: "{{ stack_keep_volumes }}"
    folder: "{{ stack_dir }}/{{ stack_name }}"  # an environment may have passwords
  register: stack_volumes_removed
  when: stack_host_info.engine.state | default('running') == 'running'

- name: Remove data | Remove the rendered stack files where no engine runs
  ansible.builtin.file:
    path: "{{ stack_dir }}/{{ stack_name }}"
    state: absent
  when: stack_volumes_removed is skipped
