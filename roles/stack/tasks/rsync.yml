---
# __stack_measured has the results of _volume_copy by node, and __stack_rsync_hosts each node's host in the inventory.
- name: Rsync | Install rsync with apt
  ansible.builtin.apt:
    name: rsync
    update_cache: true
    install_recommends: false
    lock_timeout: 600
  loop: "{{ __stack_measured.results | selectattr('installer', 'equalto', 'apt') | map(attribute='item') }}"
  delegate_to: "{{ __stack_rsync_hosts[item] }}"

- name: Rsync | Install rsync with dnf
  ansible.builtin.dnf:
    name: rsync
    use_backend: dnf4
    lock_timeout: 600
  loop: "{{ __stack_measured.results | selectattr('installer', 'equalto', 'dnf') | map(attribute='item') }}"
  delegate_to: "{{ __stack_rsync_hosts[item] }}"
