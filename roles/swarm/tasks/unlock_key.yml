---
- name: Unlock key | Read and save the unlock key
  when: inventory_hostname == swarm_plan.primary
  block:
    - name: Unlock key | Read the unlock key
      community.docker.docker_swarm_info:
        unlock_key: true
      register: __swarm_unlock
      no_log: true

    - name: Unlock key | Save the key on the controller
      when: swarm_unlock_key_file is file or swarm_unlock_key | trim != __swarm_unlock.swarm_unlock_key
      delegate_to: localhost
      become: false
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        ansible_connection: local
      block:
        # There is none where the inventory gives every value.
        - name: Unlock key | Create the credentials folder
          ansible.builtin.file:
            path: "{{ swarm_unlock_key_file | dirname }}"
            state: directory
            mode: "0700"
          when: swarm_unlock_key_file | dirname | length > 0 and swarm_unlock_key_file | dirname is not directory

        # Docker's own advice: a manager that is off while the key changes needs the earlier one.
        - name: Unlock key | Save the previous unlock keys
          ansible.builtin.copy:
            content: "{{ __swarm_earlier_keys[:30] | join('\n') }}\n"
            dest: "{{ __swarm_earlier_keys_file }}"
            mode: "0600"
          no_log: true
          when: __swarm_earlier_keys | length > 0
          vars:
            __swarm_newest: "{{ __swarm_unlock.swarm_unlock_key }}"
            # The inventory's last, so that the order is the same in the next run.
            __swarm_earlier_keys: "{{ __swarm_unlock_keys | reject('in', [__swarm_newest, swarm_unlock_key | trim]) | unique
              + [swarm_unlock_key | trim] | reject('in', ['', __swarm_newest]) | list }}"

        - name: Unlock key | Save the unlock key
          ansible.builtin.copy:
            content: "{{ __swarm_unlock.swarm_unlock_key }}\n"
            dest: "{{ swarm_unlock_key_file }}"
            mode: "0600"
          no_log: true

    - name: Unlock key | Report an outdated key in the inventory
      monsterstack.swarm.say:
        lines: >-
          swarm_unlock_key of the inventory is not the cluster's unlock key. The right one is in
          {{ swarm_unlock_key_file }}: put it into the inventory.
      when: swarm_unlock_key | length > 0 and swarm_unlock_key | trim != __swarm_unlock.swarm_unlock_key
