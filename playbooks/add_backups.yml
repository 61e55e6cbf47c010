---
# ansible-playbook playbooks/add_backups.yml -e repository=s3:https://HOST/BUCKET [-e sftp_key=FILE]: sets up hourly
# backups, stores what a recovery needs in the vault, and tests the first backup. If it is interrupted, run it again.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: add_backups
    preflight_cluster: true
    preflight_credentials: true
    preflight_stacks: true
    preflight_lock: cluster

- name: Schedule the backups
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  tasks:
    - name: Leave out hosts that are not in the cluster
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __present

    - name: Read the login
      monsterstack.swarm._controller:
        call: project_backups.prepare
        arguments:
          repository: "{{ repository }}"
          path: &vault_file "{{ inventory_dir }}/group_vars/all/00-backups.yml"
          key_file: "{{ sftp_key | default(omit) }}"
      register: __setup
      no_log: true
      run_once: true

    - name: Reject a setup that cannot work
      monsterstack.swarm.say:
        lines: "{{ __setup.problem }}"
        refuse: true
      run_once: true
      when: __setup.problem is defined

    - name: Set up all nodes or none
      vars:
        volume_backup_host_info: "{{ preflight_host }}"
        volume_backup_nodes: "{{ __nodes }}"
        volume_backup_stacks: "{{ __cluster.backups }}"
      block:
        - name: Open the repository, and install the timers
          ansible.builtin.include_role:
            name: monsterstack.swarm.volume_backup
          vars:
            volume_backup_repository: "{{ __setup.settings.repository }}"
            volume_backup_password: "{{ __setup.settings.password }}"
            volume_backup_environment: "{{ __setup.settings.environment }}"
            volume_backup_ca: "{{ __setup.settings.ca }}"
            volume_backup_ssh_key: "{{ __setup.settings.ssh_key }}"
            volume_backup_known_hosts: "{{ __setup.settings.known_hosts }}"
      rescue:
        - name: Remove the unfinished setup
          ansible.builtin.include_role:
            name: monsterstack.swarm.volume_backup
            tasks_from: remove.yml
          when: not preflight_host.backups

        - name: Report the failure
          monsterstack.swarm.say:
            lines:
              - "{{ ansible_failed_result.msg | default('Another node has failed.') }}"
              - The inventory is unchanged. Correct the repository or the login, and run this again.
              - An existing repository needs its password in RESTIC_PASSWORD, and a private CA its file in AWS_CA_BUNDLE.
            refuse: true

    - name: Write the vault file
      monsterstack.swarm._controller:
        call: project_backups.store
        arguments:
          repository: "{{ repository }}"
          path: *vault_file
          vault: "{{ __setup.vault }}"
      run_once: true
      when: __setup.vault | length > 0

    - name: Unlock the cluster
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: released
      delegate_to: "{{ preflight_plan.primary }}"
      run_once: true

- name: Export the credentials and the env files
  ansible.builtin.import_playbook: export_credentials.yml

- name: Make the first backup
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  tasks:
    - name: Leave out hosts that are not in the cluster
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __present

    - name: Back up, and restore into a scratch volume
      monsterstack.swarm._volume_backup:
        call: prove
      register: __proven

    - name: Print the node's result
      monsterstack.swarm.say:
        lines: "{{ [inventory_hostname ~ ': '] | product(__proven.report) | map('join') | list }}"

    - name: Print the next steps
      monsterstack.swarm.say:
        lines: "{{ __setup.advice }}"
      run_once: true
      when: not ansible_check_mode
