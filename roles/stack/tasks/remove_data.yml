---
# Called by name, on every node after remove.yml.
- name: Remove data | Remove the stack's volumes
  monsterstack.swarm.stack_absent:
    stack: "{{ stack_name }}"
    scope: volumes
    gone: "{{ stack_gone }}"
    keep: "{{ stack_keep_volumes }}"
  register: stack_volumes_removed
  when: stack_host_info.engine.state | default('running') == 'running'

# An environment may have passwords.
- name: Remove data | Remove the rendered stack files
  ansible.builtin.file:
    path: "{{ stack_dir }}/{{ stack_name }}"
    state: absent
  when: stack_volumes_removed.left_out is not defined
