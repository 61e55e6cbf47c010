---
# What a release needs, and what earlier versions left open.
- name: Stop a dry run here where there is no cluster yet
  ansible.builtin.meta: end_host
  when: ansible_check_mode and not survey_plan.exists
  tags: [always]

# What asks for a release by name was refused by the survey.
- name: Say that a stopped stack stays as it is
  monsterstack.swarm.say:
    lines: >-
      The stack {{ __stack }} is stopped, so nothing of it is released.
      'ansible-playbook playbooks/start.yml -e stack={{ __stack }}' starts it; then run this again.
  when: __stack in __cluster.stopped
  tags: [images, stack]

- name: Go no further with a stopped stack
  ansible.builtin.meta: end_host
  when: __stack in __cluster.stopped
  tags: [images, stack]

# Stacks are released side by side, and none could be without it.
- name: Look for the network that the edge shares with the stacks
  community.docker.docker_network_info:
    name: edge
  register: __release_network
  run_once: true
  when: __inputs.routes is not none and 'edge' not in survey_host.stacks | default({}) and not ansible_check_mode
  tags: [stack]

# One that is there stays as it is: to change it, the module would cut its containers off.
- name: Make the network that the edge shares with the stacks
  community.docker.docker_network:
    name: edge
    driver: overlay
    attachable: true
    driver_options: "{{ {'encrypted': 'true'} if __stack_cluster.encryption else {} }}"
  run_once: true
  when: not __release_network.exists | default(true)
  tags: [stack]

- name: Create the networks that stacks share
  ansible.builtin.include_tasks:
    file: shared_networks.yml
    apply:
      tags: [stack]
  when: __inputs.shared_networks | length > 0 and not ansible_check_mode
  tags: [stack]

- name: Refuse what is not there, before anybody is locked out
  ansible.builtin.include_tasks:
    file: missing.yml
    apply:
      tags: [images, stack]
  when: not (build | default(true) | bool or __run.loads or release_recorded)
  tags: [images, stack]

- name: Close compose files that earlier versions left open to all
  ansible.builtin.file:
    path: "{{ item.1 }}"
    mode: "0600"
  delegate_to: "{{ item.0.key }}"
  loop: "{{ __cluster.exposed_files | subelements('value') }}"
  loop_control:
    label: "{{ item.0.key }}: {{ item.1 }}"
  tags: [stack]

- name: Release it alone
  ansible.builtin.include_role:
    name: monsterstack.swarm.guard
  when: __release_parts | length > 0 and not __release_judged
  tags: [always]
  vars:
    guard_stack: "{{ __stack }}"
    guard_lock_wait: "{{ __lock_wait }}"
    guard_prepare: {name: monsterstack.swarm.release, tasks_from: supply.yml}
    # Before the first release nobody has a page to miss.
    guard_probe: "{{ __probe | combine({'new_port': __release_new_port})
      if __release_probed and __stack_running.running | default({}, true) | length > 0 else {} }}"
    guard_work: {name: monsterstack.swarm.release, tasks_from: release.yml}
    guard_refusal: "{{ 'The release converged, but %s requests failed (fail_on_loss).' if __run.fail_on_loss else '' }}"
