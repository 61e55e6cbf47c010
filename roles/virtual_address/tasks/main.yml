---
- name: Set up the virtual IP
  ansible.builtin.include_tasks: join.yml
  when: __virtual_address_differs and __virtual_address_member

- name: Remove the virtual IP from the node
  ansible.builtin.include_tasks: leave.yml
  when: __virtual_address_differs and not __virtual_address_member
