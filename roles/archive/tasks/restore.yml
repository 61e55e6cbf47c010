---
# Before anything can use the volumes: a node without its state starts no service.
- name: Restore | Restore the volumes and the swarm state
  block:
    - name: Restore | Unpack the archives on the controller
      monsterstack.swarm._controller:
        call: archive.unpack
        arguments:
          archives: "{{ archive_opened.archives | map(attribute='path') }}"
          local_dir: "{{ __archive_restored }}"
          keys: "{{ archive_keys }}"
      become: false
      run_once: true
      changed_when: false  # the files are temporary

    - name: Restore | Restore the archives on the nodes
      monsterstack.swarm._node_archive:
        call: unpack
        arguments:
          volumes: "{{ archive_plan.volumes[inventory_hostname] | default([]) }}"
          swarm: "{{ inventory_hostname == archive_plan.target and not archive_plan.resumed }}"
          swarm_file: "{{ archive_plan.state_file }}"
          local_dir: "{{ __archive_restored }}"
  # They hold the cluster's keys.
  always:
    - name: Restore | Remove the unpacked files from the controller
      ansible.builtin.file:
        path: "{{ __archive_restored }}"
        state: absent
      delegate_to: localhost
      become: false
      run_once: true
      changed_when: false
