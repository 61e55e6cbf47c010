---
# For site.yml, where the stack does not run as its files say.
- name: Stop a dry run here where there is no cluster yet
  ansible.builtin.meta: end_host
  when: ansible_check_mode and not preflight_plan.exists
  tags: [always]

- name: Reject a stack that a database's move has left stopped
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      The stack {{ __stack }} shows the maintenance page, because the move of its database has not ended. Continue it:
      ansible-playbook rolling_update.yml -e stack={{ __stack }}
  when: __stack in __cluster.stopped and __stack in preflight_host.move_pages | default([])
  tags: [images, stack]

# Only site.yml gets here: preflight rejects a stopped stack for the other playbooks. `--tags images` still builds.
- name: Print that a stopped stack stays as it is
  monsterstack.swarm.say:
    lines: >-
      The stack {{ __stack }} is stopped, so nothing of it is released.
      'ansible-playbook playbooks/start.yml -e stack={{ __stack }}' starts it; then run this again.
  when: __stack in __cluster.stopped
  tags: [stack]

- name: Skip a stopped stack
  ansible.builtin.meta: end_host
  when: __stack in __cluster.stopped
  tags: [stack]

- name: Release the stack
  ansible.builtin.include_tasks: do/release.yml
  when: __release_parts | length > 0 and not __release_settled
  tags: [always]
