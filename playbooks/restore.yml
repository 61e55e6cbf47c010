---
# ansible-playbook playbooks/restore.yml -e archive=…/monsterstack-20261124T120000Z.cluster[,…/shop-….cluster]: onto machines
# that are in no swarm and are called like those of the backup. Volumes first, then the state of one
# manager, which becomes a cluster of one; the others join with the labels that they had; then
# site.yml. Interrupted, or with one more archive: what is there already is left alone. A volume that holds
# other data is refused; with -e aside=true the data are moved to a volume beside it. A stack
# of which there is no archive begins empty with -e without=shop.
- name: Read the command line
  ansible.builtin.import_playbook: command_line.yml

- name: Open the archive
  # On this computer, in the name of a host of the inventory: only those know where it lies.
  hosts: managers[0]
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    ansible_connection: local
  tasks:
    # Before anything asks for a password, which would make a new one.
    - name: Open it, and put the credentials back where there are none
      monsterstack.swarm.sealed_archive:
        state: opened
        archives: "{{ archive | default('') }}"
        stack: "{{ __stack }}"
        folder: "{{ __backup_folder }}"
        local_dir: "{{ __backup_folder }}/.restored"
        credentials_dir: "{{ credentials_folder }}"
        keys: "{{ __backup_keys }}"
      register: __opened

- name: Check and look before any host is touched
  ansible.builtin.import_playbook: survey.yml
  vars:
    survey_restore: true
    survey_unlock: true

- name: Decide where it goes
  hosts: managers:workers
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  tasks:
    - name: Look for what an archive's volume would meet
      monsterstack.swarm.node_archive:
        state: found
        volumes: "{{ hostvars[__managers[0]].__opened.volumes }}"
      register: __found
      become: true
      when: survey_host.engine.running

    - name: Refuse what would overwrite something, and say what is going to happen
      monsterstack.swarm.backup_plan:
        managers: "{{ __managers }}"
        workers: "{{ __workers }}"
        archives: "{{ hostvars[__managers[0]].__opened.archives }}"
        looked_variable: __found
        without: "{{ without | default('') | string | split(',') | map('trim') | reject('equalto', '') }}"
        aside: "{{ aside | default(false) | bool }}"
      register: __restore
      run_once: true

- name: Engines, volumes, and the state of one manager
  hosts: "{{ 'all:!all' if ansible_check_mode else 'managers:workers' }}"  # a dry run touches nothing
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  pre_tasks:
    - name: Lock the cluster that is there already
      monsterstack.swarm.stack_lock:
        scope: cluster
        state: taken
        wait: "{{ __lock_wait }}"
      delegate_to: "{{ __restore.target }}"
      run_once: true
      when: __restore.resumed and not __restore.force
  roles:
    # Those of a node that is in a swarm already are site.yml's, one after the other and without work.
    - role: monsterstack.swarm.docker_engine
      docker_engine_host: "{{ survey_host }}"
      docker_engine_firewall_nodes: "{{ hostvars | monsterstack.swarm.node_set(__nodes) }}"
      docker_engine_firewall_data_port: "{{ __data_port }}"
      docker_engine_firewall_node_ports: "{{ __node_ports }}"
      when: not survey_host.engine.running or survey_host.swarm.state == 'inactive'
  post_tasks:
    # Before anything can use the volumes: a node without its state starts no service.
    - name: Volumes, and the state of one manager
      block:
        - name: Unpack the archives on this computer
          monsterstack.swarm.sealed_archive:
            state: unpacked
            archives: "{{ hostvars[__managers[0]].__opened.archives | map(attribute='path') }}"
            stack: "{{ __stack }}"
            folder: "{{ __backup_folder }}"
            local_dir: "{{ __backup_folder }}/.restored"
            credentials_dir: "{{ credentials_folder }}"
            keys: "{{ __backup_keys }}"
          become: false
          run_once: true

        - name: Put them where they belong
          monsterstack.swarm.node_archive:
            state: unpacked
            volumes: "{{ __restore.volumes[inventory_hostname] | default([]) }}"
            swarm: "{{ inventory_hostname == __restore.target and not __restore.resumed }}"
            swarm_file: "{{ __restore.state_file }}"
            local_dir: "{{ __backup_folder }}/.restored"
      # They hold the cluster's keys.
      always:
        - name: Remove what was unpacked on this computer
          ansible.builtin.file:
            path: "{{ __backup_folder }}/.restored"
            state: absent
          delegate_to: localhost
          become: false
          run_once: true

- name: One manager becomes the quorum, the others join
  hosts: "{{ 'all:!all' if ansible_check_mode else 'managers:workers' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.recovery
      recovery_manager: "{{ __restore.target }}"
      recovery_force: "{{ __restore.force }}"
      recovery_managers: "{{ __managers }}"
      recovery_workers: "{{ __workers }}"
      # A label that nobody carries goes where its volume was put; site.yml looks after the others.
      recovery_pins: "{{ __restore.pins }}"
      recovery_credentials_dir: "{{ credentials_folder }}"
      recovery_lock_wait: "{{ __lock_wait }}"

- name: Apply everything
  ansible.builtin.import_playbook: site.yml
