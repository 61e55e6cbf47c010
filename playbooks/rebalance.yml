---
# ansible-playbook playbooks/rebalance.yml [-e services=frontend]: uses nodes that are new or were away.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_from_record: true
    preflight_cluster: true
    preflight_lock: cluster

- name: Rebalance the tasks
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.guard
      guard_cluster: true
      guard_probe: "{{ __endpoint.wanted_probe | monsterstack.swarm._probe_part('rebalance') }}"
      guard_work: {name: monsterstack.swarm.stack, tasks_from: spread.yml}
      guard_refusal: "{{ 'The tasks are spread, but %s requests failed (fail_on_loss).' if __run.fail_on_loss else '' }}"
      vars:
        stack_name: "{{ __stack }}"
        stack_services: "{{ __run.services }}"
