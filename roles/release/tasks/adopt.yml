---
- name: Adopt the running stack
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: adopt.yml
  vars: &as_running
    stack_images: "{{ __inputs.images | combine(__inputs.known) }}"
    stack_built: "{{ __inputs.build | list }}"
    stack_cluster: {}  # routes of the edge come with the first release

# The stack file is rendered from the new record, as the next site.yml will render it.
- name: Read what is recorded now
  ansible.builtin.import_role:
    name: monsterstack.swarm.preflight
    tasks_from: running.yml

- name: Save the stack file on the manager
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: compose_file.yml
  vars: *as_running
  when: stack_adopted is changed and not ansible_check_mode
