---
- name: Reject wrong inputs, and a change of the storage under its volumes
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ __shared_storage_plan.refusals }}"
  when: __shared_storage_plan.refusals | length > 0

- name: Print what would change
  monsterstack.swarm.say:
    lines: "{{ inventory_hostname }}: the shared storage would be {{ __shared_storage_plan.source or 'removed' }}."
  changed_when: true
  when: ansible_check_mode and __shared_storage_plan.work

- name: End here if nothing needs a change
  ansible.builtin.meta: end_role
  when: ansible_check_mode or not __shared_storage_plan.work

- name: Remove what is no longer wanted
  ansible.builtin.include_tasks: remove.yml
  when: __shared_storage_plan.unmounts or __shared_storage_plan.obsolete | length > 0

- name: Set up the servers and the mount
  ansible.builtin.include_tasks: install.yml
  when: shared_storage_type | length > 0
