---
# Swarm gets `__stack_text`, which is not the stack's own compose file: another pace, or no jobs that ran already.
- name: Hand over | What Swarm is to get
  monsterstack.swarm.private_file:
    path: "{{ __stack_handed_file }}"
    text: "{{ __stack_text }}"

- name: Hand over | Deploy it
  block:
    - name: Hand over | Hand it to Swarm
      community.docker.docker_stack:
        name: "{{ stack_name }}"
        compose: ["{{ __stack_handed_file }}"]
        with_registry_auth: "{{ __stack_needs_login }}"
        resolve_image: never
      register: __stack_handed
      vars:
        __stack_answer: "{{ __stack_handed }}"
      changed_when: __stack_took
      no_log: true  # Docker's errors quote environment values
      until: __stack_settled
      retries: "{{ __stack_tries }}"
      delay: "{{ __stack_pause }}"
  rescue:
    - name: Hand over | Say why it failed
      monsterstack.swarm.say:
        refuse: true
        lines: "{{ __stack_handed | monsterstack.swarm._docker_error(__stack_source | default(stack_plan)) }}"

- name: Hand over | Nobody is to take that file for the stack's own
  ansible.builtin.file:
    path: "{{ __stack_handed_file }}"
    state: absent
