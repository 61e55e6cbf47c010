---
# ansible-playbook playbooks/rotate_secrets.yml: new values for the stack's renewable secrets. Both values are right
# while the services change over, one task after the other; then the old one goes. Interrupted, it leaves
# STACK.NAME.previous in the credentials folder: both stay right, and runs warn of it, until this playbook runs
# again and goes on from there.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_credentials: true
    preflight_release: true
    preflight_started: true

- name: Generate the new secrets
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  pre_tasks:
    - name: Protect the data outside volumes
      monsterstack.swarm._controller:
        call: container_data.protect
        arguments:
          stack: "{{ __stack }}"
          secrets: "{{ __inputs.renewable | list }}"
  roles:
    # A run that may not release makes no new values either.
    - role: monsterstack.swarm.guard
      guard_stack: "{{ __stack }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_keep: true
      guard_prepare: {name: monsterstack.swarm.preflight, tasks_from: inputs.yml}
      guard_work: "{{ playbook_dir }}/tasks/new_values.yml"

- name: Deploy the new secrets while the old ones stay valid
  ansible.builtin.import_playbook: release.yml
  vars:
    release_probe: true
    release_keeps_images: true

- name: Delete the old secrets
  hosts: swarm_primary
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Delete the old secrets
      monsterstack.swarm._controller:
        call: renewed_secrets.end
        arguments:
          folder: "{{ credentials_folder }}"
          stack: "{{ __stack }}"
          instance: "{{ __instance }}"
          names: "{{ __inputs.renewable }}"

- name: Deploy without the old secrets
  ansible.builtin.import_playbook: release.yml
  vars:
    release_probe: true
    release_keeps_images: true
