---
# Called by name, on every node after remove.yml.
- name: Remove data | Clean up the node
  monsterstack.swarm._stack_absent:
    call: clean_node
    arguments:
      stack: "{{ stack_name }}"
      gone: "{{ stack_gone }}"
      keep: "{{ stack_keep_volumes }}"
      images: "{{ stack_unused_images }}"
      folder: "{{ stack_dir }}/{{ stack_name }}"  # an environment may have passwords
      contexts: &contexts "{{ images_build_dir | default('/var/lib/monsterstack-swarm/build') }}/monsterstack-contexts/{{ stack_name }}"
  register: stack_volumes_removed
  when: stack_host_info.engine.state | default('running') == 'running'

- name: Remove data | Remove the rendered files and build contexts where no engine runs
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: ["{{ stack_dir }}/{{ stack_name }}", *contexts]
  when: stack_volumes_removed is skipped
