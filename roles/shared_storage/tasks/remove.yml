---
# The data stays on the servers, and so do the packages.
- name: Remove | Unmount the storage
  ansible.builtin.systemd_service:
    name: mnt-shared.automount
    state: stopped
    enabled: false
  when: __shared_storage_plan.unmounts

- name: Remove | Delete the configuration files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __shared_storage_plan.obsolete }}"

- name: Remove | Remove the NFS export
  ansible.builtin.command: exportfs -ra  # no module reloads exports
  changed_when: true
  when: __shared_storage_plan.obsolete | select('search', 'exports') | length > 0
