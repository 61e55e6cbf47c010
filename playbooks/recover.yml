---
# ansible-playbook playbooks/recover.yml [-e rehearsal=true]: brings a project back on empty servers, from git and the
# nightly backups. Further runs of other playbooks do the work. If it is interrupted, run it again.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    survey_operation: recover
    survey_reads_stack: true

- name: Recover the project
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  vars:
    __manager: "{{ __managers[0] }}"
    __all_found: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__found'))) }}"
    volume_backup_host_info: "{{ survey_host }}"
    volume_backup_nodes: "{{ __nodes }}"
  tasks:
    - name: Validate the inventory before any host is contacted
      ansible.builtin.import_role:
        name: monsterstack.swarm.survey
        tasks_from: controller.yml

    - name: Gather facts
      ansible.builtin.import_role: &look
        name: monsterstack.swarm.survey
        tasks_from: look.yml

    - name: Decide what is left to do
      monsterstack.swarm._recovery:
        step: plan
        results: {without: "{{ without | default('') }}"}
      register: __plan
      run_once: true

    - name: End a dry run here
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Set up the engines, the swarm and the registry
      monsterstack.swarm._recovery:
        step: cluster
      run_once: true
      when: __plan.creates

    - name: Delete the rehearsal
      when: __plan.discards
      block:
        - name: Remove the rehearsal's stacks
          monsterstack.swarm._recovery_state:
            discard: true
          register: __rehearsal
          delegate_to: "{{ __manager }}"
          run_once: true

        - name: Delete the rehearsal's volumes
          monsterstack.swarm._recovery_data:
            state: discarded
            since: "{{ __rehearsal.record.began }}"

    # From here on, every release of a stack without its data is rejected.
    - name: Record the start of the recovery
      monsterstack.swarm._recovery_state:
        project: "{{ project_name | default('', true) }}"
        anew: "{{ __plan.creates or __plan.discards }}"
        changes: {is_rehearsal: "{{ rehearsal | default(false) | bool }}"}
        clear: "{{ __plan.stacks }}"  # an interrupted run may have left placeholders
      register: __begun
      delegate_to: "{{ __manager }}"
      run_once: true

    - name: Open the repository for reading
      when: __plan.opens
      block:
        - name: Gather the new cluster's facts
          ansible.builtin.include_role: *look

        - name: Install the backup program without timers
          ansible.builtin.include_role:
            name: monsterstack.swarm.volume_backup

        - name: List the snapshots
          monsterstack.swarm._volume_backup_info:
          register: __opened
          delegate_to: "{{ __manager }}"
          run_once: true

        - name: Find the stacks that have snapshots
          monsterstack.swarm._recovery:
            step: repository
            results: {plan: "{{ __plan }}", listed: "{{ __opened }}"}
          register: __backed_up
          run_once: true

        - name: Record the stacks that have snapshots
          monsterstack.swarm._recovery_state:
            changes: {backed_up: "{{ __backed_up.stacks }}"}
          delegate_to: "{{ __manager }}"
          run_once: true

    - name: Restore PostgreSQL
      ansible.builtin.include_tasks: tasks/recover_postgres.yml
      when: __plan.postgres

    - name: Restore the volumes
      ansible.builtin.include_tasks: tasks/recover_volumes.yml
      when: __plan.restores | length > 0

    - name: Record that the data is back
      monsterstack.swarm._recovery_state:
        clear: "{{ __plan.stacks }}"
        changes: {ready: "{{ __plan.releases }}", is_open: true}
      delegate_to: "{{ __manager }}"
      run_once: true

    # Before the releases, so that what the first stack accepts is backed up although another one fails.
    - name: Take over the repository
      when: __plan.takes_over
      block:
        - name: Gather the facts again
          ansible.builtin.include_role: *look

        - name: Install the timers
          ansible.builtin.include_role:
            name: monsterstack.swarm.volume_backup

        - name: Let this swarm write to the repository
          monsterstack.swarm._volume_backup:
            command: survey
            take_over: true

    - name: Release the stacks
      monsterstack.swarm._recovery:
        step: release
        results: {plan: "{{ __plan }}"}
      run_once: true
      when: __plan.releases | length > 0

    - name: Record the end of the recovery
      monsterstack.swarm._recovery_state:
        changes: {done: "{{ __plan.releases }}"}
      register: __ended
      delegate_to: "{{ __manager }}"
      run_once: true

    - name: Inspect the volumes
      ansible.builtin.include_tasks: tasks/recover_inspect.yml
      vars:
        __inspected_stacks: "{{ __plan.stacks }}"

    - name: List PostgreSQL's databases
      ansible.builtin.import_tasks: tasks/postgres_status.yml

    - name: Print the age of the data, and what other projects have left to do
      monsterstack.swarm._recovery:
        step: report
        results:
          record: "{{ __ended.record }}"
          listed: "{{ __listed }}"
          volumes: "{{ __mounted.volumes }}"
          found: "{{ __all_found }}"
          statuses: "{{ ansible_play_hosts | map('extract', hostvars, '__postgres_status') }}"
      run_once: true
