---
# An entry point, on one manager: restores volumes and host folders while no task has them. It takes no lock, and stops
# and starts nothing. `stack_fill` says which, and `stack_filled` has the result under `data` and `lines`.
- name: Fill | Read the nodes, the services and the record of a recovery
  monsterstack.swarm._recovery_state:
    call: describe
  register: __stack_cluster_now
  no_log: true  # a command or a volume's options may have a password

- name: Fill | List the snapshots
  monsterstack.swarm._volume_backup_info:
    call: read
  register: __stack_listed

- name: Fill | Find each node's volumes
  monsterstack.swarm._volume_restore:
    call: find
  loop: "{{ stack_fill.hosts }}"
  loop_control: &each_host {loop_var: __stack_node}
  delegate_to: "{{ __stack_node }}"
  register: __stack_disks

- name: Fill | List the mounts
  monsterstack.swarm._controller:
    call: volume_fill.list_mounts
  register: __stack_mounts

- name: Fill | Look for data in the volumes
  monsterstack.swarm._recovery_data:
    call: find
    arguments:
      volumes: "{{ __stack_mounts.volumes }}"
  loop: "{{ stack_fill.hosts }}"
  loop_control: *each_host
  delegate_to: "{{ __stack_node }}"
  register: __stack_seen

- name: Fill | Choose the snapshots
  monsterstack.swarm._controller:
    call: volume_fill.choose_snapshots
  register: stack_filled

- name: Fill | Restore the volumes
  block:
    - name: Fill | Pull the images that load the dumps
      monsterstack.swarm._recovery_data:
        call: describe
        arguments:
          volumes: "{{ stack_filled.dumps }}"
          loaders: "{{ __stack_mounts.loaders | to_json }}"
          logins: "{{ stack_fill.logins | default([]) }}"
      loop: "{{ stack_filled.hosts | list if stack_filled.dumps else [] }}"
      loop_control: *each_host
      delegate_to: "{{ __stack_node }}"

    - name: Fill | Read the passwords that the databases must get
      monsterstack.swarm._database_password:
        call: describe
        arguments:
          planned: "{{ stack_fill.stack | default('') }}"
      register: __stack_logins
      when: stack_filled.hosts | length > 0

    - name: Fill | Fetch the backups into the volumes
      monsterstack.swarm._volume_restore:
        call: fill
        arguments:
          volumes: "{{ stack_filled.hosts[__stack_node] }}"
          passwords: "{{ __stack_logins.volumes | default('') }}"
      loop: "{{ stack_filled.hosts | list }}"
      loop_control: *each_host
      delegate_to: "{{ __stack_node }}"

    - name: Fill | Let the nodes read the shared folders anew
      monsterstack.swarm._volume_restore:
        call: discard
        arguments:
          refresh: "{{ stack_filled.remote }}"
      loop: "{{ stack_fill.hosts if stack_filled.remote else [] }}"
      loop_control: *each_host
      delegate_to: "{{ __stack_node }}"
  always:
    # An interrupted run may have left some for a volume that is restored by now.
    - name: Fill | Remove the containers that named the images
      monsterstack.swarm._recovery_data:
        call: clean
        arguments:
          volumes: "{{ __stack_mounts.volumes | selectattr('has_dump') | list }}"
      loop: "{{ stack_fill.hosts if __stack_mounts.loaders else [] }}"
      loop_control: *each_host
      delegate_to: "{{ __stack_node }}"
