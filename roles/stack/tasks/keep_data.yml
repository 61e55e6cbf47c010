---
# For volume_keep.yml. The copy follows the stop, so it has every acknowledged write. The deployment ends the stop.
- name: Keep data | Find the node of each volume
  monsterstack.swarm._volume_keep:
    call: place
    arguments:
      merges: "{{ stack_plan.request.config.kept.copies }}"
      hosts: "{{ stack_plan.request.config.nodes }}"
  register: __stack_keeping

- name: Keep data | Find the nodes that lack rsync
  monsterstack.swarm._volume_copy:
    call: measure
  loop: "{{ __stack_keeping.nodes if __stack_keeping.transfers else [] }}"
  delegate_to: "{{ item }}"
  register: __stack_measured

- name: Keep data | Install rsync
  ansible.builtin.include_tasks: rsync.yml
  vars:
    __stack_rsync_hosts: "{{ dict(__stack_keeping.nodes | zip(__stack_keeping.nodes)) }}"
  when: __stack_keeping.transfers | length > 0

- name: Keep data | Stop the services, and keep their containers
  monsterstack.swarm._volume_keep:
    call: stop
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      services: "{{ stack_plan.request.config.kept.services }}"

- name: Keep data | Copy the files out of the containers and saved copies
  monsterstack.swarm._volume_keep:
    call: export
    arguments:
      node: "{{ item }}"
      merges: "{{ __stack_keeping.merges }}"
  loop: "{{ __stack_keeping.nodes }}"
  delegate_to: "{{ item }}"

- name: Keep data | Send the files of other nodes
  ansible.builtin.include_tasks: keep_transfer.yml
  loop: "{{ __stack_keeping.transfers }}"
  loop_control:
    loop_var: __stack_transfer
    label: "{{ __stack_transfer.volume }}"

- name: Keep data | Merge the files into the volumes
  monsterstack.swarm._volume_keep:
    call: fill
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      merges: ["{{ item }}"]
  loop: "{{ __stack_keeping.merges }}"
  loop_control: {label: "{{ item.volume }}"}
  delegate_to: "{{ item.node }}"

- name: Keep data | Remove the scratch volumes and the merged saved copies
  monsterstack.swarm._volume_keep:
    call: clean
    arguments:
      node: "{{ item }}"
      merges: "{{ __stack_keeping.merges }}"
  loop: "{{ __stack_keeping.nodes }}"
  delegate_to: "{{ item }}"
