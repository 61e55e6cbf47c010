---
# Called by name, on all hosts that respond. Every certificate is signed before any engine stops.
- name: Extend | Find the expired certificates
  ansible.builtin.set_fact:
    __swarm_expired: "{{ hostvars | monsterstack.swarm._expired_nodes(ansible_play_hosts, swarm_managers) }}"
  run_once: true

- name: Extend | Read the expired certificate
  monsterstack.swarm._node_certificate:
    call: read
  register: __swarm_certificate
  when: inventory_hostname in __swarm_expired.nodes

- name: Extend | Sign the certificates with the swarm's CA
  monsterstack.swarm._node_certificate:
    call: sign
    arguments:
      certificates: "{{ dict(__swarm_read | zip(__swarm_read | map('extract', hostvars, ['__swarm_certificate', 'certificate']))) }}"
      managers: "{{ swarm_managers }}"
      unlock_keys: "{{ __swarm_unlock_keys }}"
  vars:
    __swarm_read: "{{ __swarm_expired.nodes | select('in', ansible_play_hosts) }}"
  delegate_to: "{{ __swarm_expired.signer }}"
  run_once: true
  register: __swarm_signed

- name: Extend | Name the nodes
  monsterstack.swarm.say:
    lines: >-
      The swarm certificates of {{ __swarm_signed.certificates | join(', ') }} have expired.
      {{ 'Without --check, this' if ansible_check_mode else 'This' }} run extends them and restarts these engines.
  run_once: true

- name: Extend | Restart the engine with the extended certificate
  monsterstack.swarm._node_certificate:
    call: install
    arguments:
      expired: "{{ __swarm_certificate.certificate }}"
      extended: "{{ __swarm_signed.certificates[inventory_hostname] }}"
  when: inventory_hostname in __swarm_expired.nodes
