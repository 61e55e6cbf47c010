---
# ansible-playbook playbooks/volume_restore_file.yml -e path=/app/media/a.jpg [-e snapshot=TIME]: restores one file
# from the last snapshot that has it. No service stops, and one rename makes the change, so it locks no stack.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: volume_restore_file
    preflight_skip_unreachable: true
    preflight_from_record: true
    preflight_cluster: true

- name: Restore the file
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __path: "{{ lookup('monsterstack.swarm._typed_phrase', 'path') }}"
  tasks:
    - name: Find the file in the snapshots
      monsterstack.swarm._volume_file:
        call: locate
        arguments:
          stack: "{{ __stack }}"
          path: "{{ __path }}"
          service: "{{ service | default('') }}"
          choice:
            snapshot: "{{ snapshot | default('') | string }}"
            from_cluster: "{{ from_cluster | default('') | string }}"
      register: __located

    - name: Write the file
      monsterstack.swarm._volume_file:
        call: restore
        arguments:
          stack: "{{ __stack }}"
          path: "{{ __path }}"
          file: "{{ __located.file }}"
      delegate_to: "{{ __cluster.by_hostname[__located.hostname] }}"
      register: __written

    - name: Print the result
      monsterstack.swarm.say:
        lines: "{{ __written.lines }}"
