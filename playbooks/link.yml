---
# ansible-playbook playbooks/link.yml: prints the link that lets a browser into a private site. Changes nothing.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_cluster: true
    preflight_from_record: true

- name: Print the link
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Read it from the running routes
      monsterstack.swarm._private_site:
        call: link
        arguments:
          stack: "{{ __stack }}"
