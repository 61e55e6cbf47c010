---
- name: Upgrade the engine
  ansible.builtin.include_role:
    name: monsterstack.swarm.docker_engine
    tasks_from: upgrade.yml
  vars:
    docker_engine_host: "{{ preflight_host }}"
