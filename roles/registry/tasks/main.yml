---
# Before all else is decided, on every host: what they trust and run is made of it.
- name: Make the registry's certificate on the controller
  ansible.builtin.include_tasks: certificate.yml
  when:
    - registry_mode == 'managed'
    - inventory_hostname == registry_manager
    - not ansible_check_mode
    - __registry_plan.certificate

- name: Set up the registry on this host
  ansible.builtin.include_tasks: parts.yml
  when: __registry_plan.parts | length > 0
