---
# Called by name, for all hosts as soon as one of them sleeps: the state of the others changes with it. Included each, because a
# skipped task would overwrite what was registered before.
- name: Start the engines that are stopped
  ansible.builtin.include_tasks:
    file: start_engine.yml
    apply:
      tags: [always]
  when: preflight_start and preflight_host.engine.installed and not preflight_host.engine.running
  tags: [always]

- name: Gather facts again if an engine was started
  ansible.builtin.include_tasks:
    file: look_again.yml
    apply:
      tags: [always]
  when: preflight_start and ansible_play_hosts | map('extract', hostvars, '__engine_start') | select('defined') | length > 0
  tags: [always]

# A manager with an expired certificate cannot be unlocked.
- name: Bring back the nodes whose certificates have expired
  ansible.builtin.include_tasks:
    file: extend.yml
    apply:
      tags: [always]
  when: preflight_unlock and (hostvars | monsterstack.swarm._expired_nodes(ansible_play_hosts, __managers)).nodes | length > 0
  tags: [always]

- name: Unlock the managers that wait for their key
  ansible.builtin.include_tasks:
    file: unlock.yml
    apply:
      tags: [always]
  when: preflight_unlock and preflight_host.swarm.state == 'locked'
  tags: [always]

- name: Validate the hosts and plan the run
  ansible.builtin.import_tasks: plan.yml
  vars:
    __preflight_steps: [hosts, plan, credentials, protections, work, groups]
