---
# For volume_restore.yml, volume_import.yml and volume_load.yml. __own is this host's part of __plan, and __unpacked has its tar files.
- name: Protect the data outside volumes
  monsterstack.swarm._controller:
    call: container_data.protect
    arguments:
      services: "{{ __plan.stop }}"
  register: __protected
  run_once: true

- name: Save a copy of the data
  monsterstack.swarm._container_save:
    call: save
    arguments:
      tasks: "{{ item.tasks }}"
  loop: "{{ __protected.to_save | default([]) }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ item.node }}"
  run_once: true

- name: Send the tar files to their nodes
  when: __own | selectattr('file') | length > 0 and not ansible_check_mode
  block:
    - name: Create a temporary folder on the node
      ansible.builtin.file:
        path: /var/lib/monsterstack-swarm-archive
        state: directory
        mode: "0711"

    - name: Copy the volumes to the node
      ansible.builtin.copy:
        src: "{{ __unpacked }}/{{ item.file }}"
        dest: /var/lib/monsterstack-swarm-archive/{{ item.name }}.tar
        mode: "0600"
      loop: "{{ __own }}"
      loop_control:
        label: "{{ item.name }}"
      diff: false

- name: Fill the scratch volumes, while the services run
  monsterstack.swarm._volume_restore:
    call: stage
    arguments:
      volumes: "{{ __own }}"
      passwords: "{{ restore_passwords.volumes | default(omit) }}"
  when: __own | length > 0

- name: Stop the services
  monsterstack.swarm._volume_services:
    call: stop
    arguments:
      services: "{{ __plan.stop }}"
  delegate_to: "{{ preflight_plan.primary }}"
  run_once: true

- name: Move the new data in, and any present data aside
  monsterstack.swarm._volume_restore:
    call: replace
    arguments:
      volumes: "{{ __own }}"
  when: __own | length > 0
