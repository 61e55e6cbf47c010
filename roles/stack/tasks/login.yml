---
- name: Login | Print the deprecation notice
  monsterstack.swarm.say:
    lines: stack_login is deprecated. Include login.yml of the role monsterstack.swarm.registry before the role stack.

- name: Login | Log in, so that every node can pull
  ansible.builtin.include_role:
    name: monsterstack.swarm.registry
    tasks_from: login.yml
