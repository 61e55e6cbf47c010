---
# What backup.yml does with the cluster's lock.
- name: Collect and seal
  when: not ansible_check_mode
  block:
    - name: Copy the volumes
      monsterstack.swarm.node_archive:
        state: packed
        volumes: "{{ __backup_volumes }}"
        local_dir: "{{ __backup_folder }}/.collected"
      register: __packed
      when: __looked.volumes | length > 0

    # Of a locked state Docker makes no cluster of one (moby/moby#36852), so nobody could restore it.
    - name: Take the lock off the managers
      ansible.builtin.include_role:
        name: monsterstack.swarm.swarm
        tasks_from: autolock.yml
      vars:
        swarm_autolock: false
        swarm_plan: "{{ survey_plan }}"
      when: survey_plan.autolock

    - name: Copy the state of one manager
      monsterstack.swarm.node_archive:
        state: packed
        swarm: true
        without_quorum: "{{ __backup.without_quorum }}"
        local_dir: "{{ __backup_folder }}/.collected"
      register: __packed_state
      when: inventory_hostname == __backup.copied_from
  always:
    - name: Put the lock on again
      ansible.builtin.include_role:
        name: monsterstack.swarm.swarm
        tasks_from: "{{ item }}.yml"
        apply:
          any_errors_fatal: false  # the run fails, but the copies do not stay where they are
      vars:
        swarm_autolock: true
        swarm_plan: "{{ survey_plan }}"
        swarm_credentials_dir: "{{ credentials_folder }}"
      loop: [autolock, unlock_key]
      # An earlier run may have been killed in between, and left them unlocked. The inventory's own word: `swarm_autolock`
      # alone would be this task's.
      when: survey_plan.autolock or hostvars[inventory_hostname].swarm_autolock | default(false) | bool

    # After the lock, whose new key is one of the credentials. After a failure there is nothing to seal.
    - name: Seal what was collected, and remove the copies
      monsterstack.swarm.sealed_archive:
        state: sealed
        stack: "{{ __stack }}"
        manifest: "{{ __backup.manifest }}"
        folder: "{{ __backup_folder }}"
        local_dir: "{{ __backup_folder }}/.collected"
        credentials_dir: "{{ credentials_folder }}"
        keys: "{{ __backup_keys }}"
        keep: "{{ __backup_keep }}"
      run_once: true
