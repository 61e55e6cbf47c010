---
# ansible-playbook playbooks/rotate_ca.yml: a new CA for the swarm itself; services do not notice. Refused while a
# node is down. Interrupted, the rotation goes on by itself: run it again to wait for its end.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_from_record: true
    preflight_cluster: true
    preflight_lock: cluster

- name: Replace the swarm's CA
  hosts: swarm_primary
  become: true
  gather_facts: false
  roles:
    - role: monsterstack.swarm.guard
      guard_cluster: true
      guard_work: {name: monsterstack.swarm.swarm, tasks_from: rotate_ca.yml}
