---
- name: Leave | Stop keepalived
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
    enabled: false
  loop: [keepalived.service, edge-health.service]

- name: Leave | Remove the virtual IP's files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - "{{ __virtual_address_done }}"  # first: what is left of an interrupted run starts nothing
    - "{{ __virtual_address_config }}"
    - "{{ __virtual_address_program }}"
    - "{{ __virtual_address_rules }}"
    - "{{ __virtual_address_unit }}"
    - "{{ __virtual_address_folder }}"
