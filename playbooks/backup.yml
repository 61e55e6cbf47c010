---
# ansible-playbook playbooks/backup.yml: the swarm's state, the volumes of the registry and the stack, and the credentials
# folder, in two encrypted files on this computer. No task is touched where a manager other than
# the leader runs none. Interrupted: the engine that stood still is started, run it again.
- name: Check and look before anything is touched
  ansible.builtin.import_playbook: survey.yml
  vars:
    survey_credentials: true
    survey_lock: cluster

- name: Collect and seal
  hosts: managers:workers
  become: true
  gather_facts: false
  any_errors_fatal: true  # half a backup is none
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.archive
      archive_stack: "{{ __stack }}"
      archive_folder: "{{ __backup_folder }}"
      archive_credentials_dir: "{{ credentials_folder }}"
      archive_keys: "{{ __backup_keys }}"
      archive_cluster: "{{ survey_plan }}"
      archive_volumes: "{{ __backup_volumes }}"
      archive_keep: "{{ __backup_keep }}"
      archive_force: "{{ __force }}"
