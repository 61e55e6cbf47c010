---
# ansible-playbook playbooks/restore.yml -e archive=…/monsterstack-20261124T120000Z.cluster[,…/shop-….cluster]: onto machines
# that are in no swarm and are called like those of the backup. Volumes first, then the state of one
# manager, which becomes a cluster of one; the others join with the labels that they had; then
# site.yml. Interrupted, or with one more archive: what is there already is left alone. A volume that holds
# other data is refused; with -e aside=true the data are moved to a volume beside it. A stack
# of which there is no archive begins empty with -e without=shop.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

# Before anything asks for a password, which would make a new one.
- name: Open the archive
  # On this computer, in the name of the inventory's hosts: only those know where it lies.
  hosts: managers:~(managers|workers)$
  gather_facts: false
  run_once: true
  vars_files: [vars/common.yml]
  vars:
    ansible_connection: local
  roles:
    - <<: &archive
        role: monsterstack.swarm.archive
        archive_stack: "{{ __stack }}"
        archive_folder: "{{ __run.folders.backups }}"
        archive_credentials_dir: "{{ credentials_folder }}"
        archive_keys: "{{ __backup_keys }}"
      archive_step: open
      archive_files: "{{ archive | default('') }}"

- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_restore: true
    preflight_unlock: true

- name: Plan the restore
  hosts: managers:~(managers|workers)$
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  roles:
    - <<: *archive
      archive_step: plan
      archive_host_info: "{{ preflight_host }}"
      archive_without: "{{ without | default('') | string | split(',') | map('trim') | reject('equalto', '') }}"
      archive_aside: "{{ aside | default(false) | bool }}"

- name: Install the engines, and restore the volumes and the swarm state
  hosts: "{{ 'all:!all' if ansible_check_mode else 'managers:~(managers|workers)$' }}"  # a dry run touches nothing
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  roles:
    # The lock of a cluster that is there already.
    - role: monsterstack.swarm.guard
      guard_cluster: "{{ archive_plan.resumed and not archive_plan.force }}"
      guard_through: "{{ archive_plan.target }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_keep: true
      guard_work: nothing.yml
    # Those of a node that is in a swarm already are site.yml's, one after the other and without work.
    - role: monsterstack.swarm.docker_engine
      docker_engine_host: "{{ preflight_host }}"
      docker_engine_builds: "{{ inventory_hostname in __cluster.builders }}"
      docker_engine_mtu: "{{ __cluster.mtu }}"
      docker_engine_firewall_nodes: "{{ __cluster.all_addresses }}"
      docker_engine_firewall_data_port: "{{ __cluster.data_port }}"
      docker_engine_firewall_node_ports: "{{ __run.node_ports }}"
      docker_engine_ports_required: false
      docker_engine_firewall_peer_ports: "{{ __cluster.storage_ports[inventory_hostname] }}"
      when: not preflight_host.engine.running or preflight_host.swarm.state == 'inactive'
    - <<: *archive
      archive_step: restore

- name: Rebuild the cluster from the restored manager
  hosts: "{{ 'all:!all' if ansible_check_mode else 'managers:~(managers|workers)$' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.recover_quorum
      recover_quorum_manager: "{{ archive_plan.target }}"
      recover_quorum_force: "{{ archive_plan.force }}"
      recover_quorum_managers: "{{ __managers }}"
      recover_quorum_workers: "{{ __workers }}"
      # A label that nobody carries goes where its volume was put; site.yml looks after the others.
      recover_quorum_pins: "{{ archive_plan.pins }}"
      recover_quorum_credentials_dir: "{{ credentials_folder }}"
      recover_quorum_lock_wait: "{{ __lock_wait }}"
      recover_quorum_keep_lock: true

- name: Apply the inventory
  ansible.builtin.import_playbook: site.yml
  vars:
    preflight_recovers: true
