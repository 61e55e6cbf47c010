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
  pre_tasks:
    - name: Look for what is to be kept
      monsterstack.swarm.node_archive:
        state: looked
        volumes: "{{ __backup_volumes }}"
      register: __looked
      when: survey_plan.exists

    - name: Decide what is copied from where, and say it
      monsterstack.swarm.backup_plan:
        volumes: "{{ __backup_volumes }}"
        stack: "{{ __stack }}"
        keys: "{{ __backup_keys }}"
        force: "{{ __force }}"
      register: __backup
      run_once: true
  roles:
    - role: monsterstack.swarm.guard
      guard_cluster: true
      guard_through: "{{ survey_plan.leader }}"  # its engine goes on, so the lock is renewed meanwhile
      guard_work: "{{ playbook_dir }}/tasks/backup.yml"
