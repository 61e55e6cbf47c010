---
# ansible-playbook playbooks/backup.yml [-e stack=shop] [-e only=volumes]: the swarm's state, the volumes of the registry and
# of all stacks, and the credentials folder, in two encrypted files on the controller. If it is interrupted, run it again.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_credentials: true
    preflight_stacks: true
    preflight_lock: cluster

- name: Create the encrypted backup
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true  # half a backup is none
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.archive
      archive_stack: "{{ __stack }}"
      archive_folder: "{{ __run.folders.backups }}"
      archive_credentials_dir: "{{ credentials_folder }}"
      archive_keys: "{{ __backup_keys }}"
      archive_cluster: "{{ preflight_plan }}"
      archive_stacks: "{{ __inputs_all | list }}"
      archive_state: "{{ only is not defined }}"
      archive_volumes: "{{ ([{'name': 'registry_data', 'service': 'registry'}] if __run.managed_registry
        and only is not defined else []) + query('monsterstack.swarm._context', 'archived_volumes')[0] }}"
      archive_prune_registry: "{{ __run.registry if prune | default(true) | bool else '' }}"
      archive_keep: "{{ __run.backup_keep }}"
      archive_force: "{{ __force }}"
