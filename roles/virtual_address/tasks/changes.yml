---
- name: Changes | Group the hosts on which something is to be done
  ansible.builtin.group_by:
    key: "{{ virtual_address_work_group }}"
  changed_when: false
  when:
    - virtual_address_addresses is truthy or __virtual_address_done in __virtual_address_there  # first: the rest reads all nodes
    - __virtual_address_differs
