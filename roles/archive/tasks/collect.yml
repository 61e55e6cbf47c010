---
# The work that the role guard brackets with the cluster's lock.
- name: Collect | Remove images that no recorded release names
  monsterstack.swarm._registry_prune:
    call: prune
    arguments:
      address: "{{ archive_prune_registry }}"
      keep_days: "{{ registry_keep_days | default(omit) }}"
  when: archive_prune_registry | length > 0 and 'registry_data' in __archive_looked.volumes | map(attribute='name')

- name: Collect | Predict the backup
  monsterstack.swarm.say:
    lines: "{{ archive_folder }} would get a new backup."
  changed_when: true
  run_once: true
  when: ansible_check_mode

- name: Collect | Copy and encrypt
  when: not ansible_check_mode
  block:
    - name: Collect | Copy the volumes
      monsterstack.swarm._node_archive:
        call: pack
        arguments:
          volumes: "{{ archive_volumes }}"
          local_dir: "{{ __archive_collected }}"
      register: __archive_packed
      when: __archive_looked.volumes | length > 0

    # Of a locked state Docker makes no cluster of one (moby/moby#36852), so nobody could restore it.
    - name: Collect | Turn autolock off
      monsterstack.swarm._swarm:
        call: update_settings
        arguments:
          autolock: false
      when: archive_state and archive_cluster.autolock and inventory_hostname == archive_cluster.primary

    - name: Collect | Copy the state of one manager
      monsterstack.swarm._node_archive:
        call: pack
        arguments:
          swarm: true
          without_quorum: "{{ archive_plan.without_quorum }}"
          local_dir: "{{ __archive_collected }}"
      register: __archive_packed_state
      when: inventory_hostname == archive_plan.copied_from
  always:
    - name: Collect | Lock the managers
      # An earlier run may have been killed in between, and left them unlocked.
      when: archive_state and (archive_cluster.autolock or swarm_autolock | default(false) | bool)
      any_errors_fatal: false  # the run fails, but the copies do not stay where they are
      block:
        - name: Collect | Turn autolock on again
          monsterstack.swarm._swarm:
            call: update_settings
            arguments:
              autolock: true
          when: inventory_hostname == archive_cluster.primary

        - name: Collect | Save the new unlock key
          ansible.builtin.include_role:
            name: monsterstack.swarm.swarm
            tasks_from: unlock_key.yml
            apply:
              any_errors_fatal: false
          vars:
            swarm_plan: "{{ archive_cluster }}"
            swarm_credentials_dir: "{{ archive_credentials_dir }}"

    # After the lock, whose new key is one of the credentials. After a failure there is nothing to seal.
    - name: Collect | Encrypt the archives, and remove the copies
      monsterstack.swarm._controller:
        call: archive.seal
        arguments:
          stack: "{{ archive_stack }}"
          packed_variables: [__archive_packed, __archive_packed_state]
          manifest: "{{ archive_plan.manifest }}"
          folder: "{{ archive_folder }}"
          local_dir: "{{ __archive_collected }}"
          credentials_dir: "{{ archive_credentials_dir }}"
          keys: "{{ archive_keys }}"
          keep: "{{ archive_keep }}"
      run_once: true
