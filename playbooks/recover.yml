---
# ansible-playbook playbooks/recover.yml [-e rehearsal=true]: brings a project back on empty servers, from git and the
# scheduled backups. Up to three runs of site.yml do the work: the cluster, PostgreSQL with the edge, and the other stacks.
# A release restores its own volumes: see recover.yml of the role stack. If it is interrupted, run it again.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: recover
    preflight_reads_stack: true

- name: Recover the project
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  vars:
    __manager: "{{ __managers[0] }}"
    __all_found: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__found'))) }}"
    __all_statuses: "{{ ansible_play_hosts | map('extract', hostvars, '__postgres_status') }}"
    volume_backup_host_info: "{{ preflight_host }}"
    volume_backup_nodes: "{{ __nodes }}"
  tasks:
    - name: Validate the inventory before any host is contacted
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: controller.yml

    - name: Gather facts
      ansible.builtin.import_role: &look
        name: monsterstack.swarm.preflight
        tasks_from: look.yml

    - name: Read the progress of an earlier run
      monsterstack.swarm._recovery_state:
        call: read
      check_mode: false  # it only reads
      register: __state
      when: preflight_host.recovery is defined

    - name: Decide what is left to do
      monsterstack.swarm._controller:
        call: recovery.make_plan
        arguments: {states: "{{ ansible_play_hosts | map('extract', hostvars, '__state') }}"}
      register: __work
      run_once: true

    # Before anything is deleted. Empty servers can read the repository only once they are set up.
    - name: Compare the checkout with the releases of the data
      when: __work.releases | length > 0 and (hostvars[__manager].preflight_host.backups | default(none) is truthy or not __work.opens)
      block:
        - name: List the snapshots and their releases
          monsterstack.swarm._volume_backup_info:
            call: read
            arguments:
              fail: "{{ not __work.opens }}"
          register: __known
          delegate_to: "{{ __manager }}"
          run_once: true

        - name: Choose the sources
          monsterstack.swarm._controller:
            call: recovery.choose_sources
            arguments: {plan: "{{ __work }}", listed: "{{ __known }}"}
          register: __early
          run_once: true

    - name: End a dry run here
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Set up the engines, the swarm and the registry
      monsterstack.swarm._controller:
        call: recovery.set_up_cluster
      run_once: true
      when: __work.creates

    - name: Delete the rehearsal
      when: __work.discards
      block:
        - name: Remove the rehearsal's stacks
          monsterstack.swarm._recovery_state:
            call: discard_rehearsal
          register: __rehearsal
          delegate_to: "{{ __manager }}"
          run_once: true

        - name: Delete the rehearsal's volumes
          monsterstack.swarm._recovery_data:
            call: discard
            arguments:
              since: "{{ __rehearsal.record.began }}"

    # From here on, every release of a stack without its data is rejected.
    - name: Record the start of the recovery
      monsterstack.swarm._recovery_state:
        call: begin
        arguments:
          project: "{{ project_name | default('', true) }}"
          anew: "{{ __work.creates or __work.discards }}"
          changes: {is_rehearsal: "{{ rehearsal | default(false) | bool }}"}
          reopen: "{{ __work.reopens }}"
      register: __begun
      delegate_to: "{{ __manager }}"
      run_once: true

    - name: Wait until the removed services have ended
      monsterstack.swarm._recovery_data:
        call: vacate
        arguments:
          stacks: "{{ __work.reopens }}"
      when: __work.reopens | length > 0

    - name: Open the repository for reading
      when: __work.opens
      block:
        - name: Gather the new cluster's facts
          ansible.builtin.include_role: *look

        - name: Install the backup program without timers
          ansible.builtin.include_role:
            name: monsterstack.swarm.volume_backup

        - name: List the snapshots
          monsterstack.swarm._volume_backup_info:
            call: read
          register: __opened
          delegate_to: "{{ __manager }}"
          run_once: true

        - name: Find the stacks that have snapshots
          monsterstack.swarm._controller:
            call: recovery.find_backed_up
            arguments: {plan: "{{ __work }}", listed: "{{ __opened }}"}
          register: __backed_up
          run_once: true

        - name: Record the stacks that have snapshots
          monsterstack.swarm._recovery_state:
            call: amend
            arguments:
              changes: {backed_up: "{{ __backed_up.stacks }}"}
          delegate_to: "{{ __manager }}"
          run_once: true

        - name: Choose the sources of the other stacks
          monsterstack.swarm._controller:
            call: recovery.choose_sources
            arguments: {plan: "{{ __work }}", listed: "{{ __opened }}", earlier: "{{ __early.stacks | default({}) }}"}
          register: __late
          run_once: true

    - name: Restore PostgreSQL
      ansible.builtin.include_tasks: tasks/recover_postgres.yml
      when: __work.postgres

    - name: Record that only the volumes are missing
      monsterstack.swarm._recovery_state:
        call: amend
        arguments:
          changes: {ready: "{{ __work.releases | reject('in', __work.restores) | list }}", is_open: true}
      delegate_to: "{{ __manager }}"
      run_once: true

    # Before the releases, so that what the first stack accepts is backed up although another one fails.
    - name: Take over the repository
      when: __work.takes_over
      block:
        - name: Gather the facts again
          ansible.builtin.include_role: *look

        - name: Install the timers
          ansible.builtin.include_role:
            name: monsterstack.swarm.volume_backup

        - name: Let this swarm write to the repository
          monsterstack.swarm._volume_backup:
            call: find_gaps
            arguments:
              take_over: true

    - name: Restore and release the stacks
      monsterstack.swarm._controller:
        call: recovery.release_stacks
        arguments: {plan: "{{ __work }}", sources: "{{ __late.stacks | default(__early.stacks) }}"}
      run_once: true
      when: __work.releases | length > 0

    - name: List the snapshots, and the services that mount volumes
      monsterstack.swarm._volume_backup_info:
        call: read
      register: __listed
      delegate_to: "{{ __manager }}"
      run_once: true

    - name: Find the stacks' volumes
      monsterstack.swarm._controller:
        call: recovery.find_volumes
        arguments: {plan: "{{ __work }}", listed: "{{ __listed }}"}
      register: __mounted
      run_once: true

    - name: Restore the files that tasks had outside their volumes
      ansible.builtin.include_tasks: tasks/recover_copies.yml
      when: __mounted.with_copies | length > 0

    - name: Record the end of the recovery
      monsterstack.swarm._recovery_state:
        call: amend
        arguments:
          changes: {done: "{{ __work.releases }}"}
      register: __ended
      delegate_to: "{{ __manager }}"
      run_once: true

    - name: Inspect the volumes
      monsterstack.swarm._recovery_data:
        call: find
        arguments:
          volumes: "{{ __mounted.volumes }}"
      register: __found

    - name: List PostgreSQL's databases
      ansible.builtin.import_tasks: tasks/postgres_status.yml

    - name: Print the age of the data, and what other projects have left to do
      monsterstack.swarm._controller:
        call: recovery.report
        arguments:
          record: "{{ __ended.record }}"
          listed: "{{ __listed }}"
          volumes: "{{ __mounted.volumes }}"
          found: "{{ __all_found }}"
          statuses: "{{ __all_statuses }}"
          copies: "{{ __copies.lines | default([]) }}"
      run_once: true
