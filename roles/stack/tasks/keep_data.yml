---
# For volume_keep.yml. The copy follows the stop, so it has every acknowledged write. The deployment ends the stop.
- name: Keep data | Stop the services, and keep their containers
  monsterstack.swarm._volume_keep:
    state: halted
    stack: "{{ stack_plan.work.stack }}"
    services: "{{ stack_plan.request.config.kept.services }}"

- name: Keep data | Copy the data into the volumes
  monsterstack.swarm._volume_keep:
    state: copied
    copy: "{{ item }}"
  loop: "{{ stack_plan.request.config.kept.copies }}"
  loop_control: {label: "{{ item.volume }}"}
  delegate_to: "{{ item.node }}"
