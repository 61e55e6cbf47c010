---
# ansible-playbook playbooks/rotate_password.yml [-e service=db]: new random passwords for a stack's own PostgreSQL, MariaDB
# and MySQL, in the vault, in the server and in the services. If it is interrupted, run it again.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_cluster: true
    preflight_credentials: true
    preflight_release: true
    preflight_started: true

- name: Change the passwords
  hosts: swarm_primary
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Store new passwords, and release them
      monsterstack.swarm._controller:
        call: password_rotation.rotate
        arguments:
          service: "{{ service | default('') }}"
