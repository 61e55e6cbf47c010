---
- name: Join | Install keepalived and nftables with apt
  ansible.builtin.apt:
    name: [keepalived, nftables]
    update_cache: true
    install_recommends: false
    lock_timeout: 600
  when: not ansible_check_mode and virtual_address_host_info.os.package_manager != 'dnf'

- name: Join | Install keepalived and nftables with dnf
  ansible.builtin.dnf:
    name: [keepalived, nftables]
    use_backend: dnf4
    lock_timeout: 600
  when: not ansible_check_mode and virtual_address_host_info.os.package_manager == 'dnf'

# The check first: without it keepalived would take the node for one that fails.
- name: Join | Install the health check and the rules for responses in flight
  ansible.builtin.copy:
    content: "{{ __virtual_address_texts[item.path] }}"
    dest: "{{ item.path }}"
    mode: "{{ item.mode }}"
  loop:
    - {path: "{{ __virtual_address_rules }}", mode: "0644"}
    - {path: "{{ __virtual_address_unit }}", mode: "0644"}
    - {path: "{{ __virtual_address_program }}", mode: "0644"}  # last: under an older unit its 1 would mean unhealthy
  loop_control:
    label: "{{ item.path }}"

# Whoever takes the address out of the inventory after an interruption has all of it removed.
- name: Join | Mark the setup as begun
  ansible.builtin.copy:
    content: begun
    dest: "{{ __virtual_address_done }}"
    mode: "0644"

- name: Join | Start the health check
  ansible.builtin.systemd_service:
    name: edge-health.service
    state: restarted  # an interrupted run may have left the old one running
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode

# A reload without the file would take the address from its holder.
- name: Join | Wait for the first result of the health check
  ansible.builtin.wait_for:
    path: "{{ __virtual_address_state }}"
    timeout: 60
    msg: The health check has written no result. See 'journalctl -u edge-health' on {{ inventory_hostname }}.
  when: not ansible_check_mode

# keepalived itself says whether it could read the file; a running one keeps its address over a reload.
- name: Join | Configure keepalived
  ansible.builtin.copy:
    content: "{{ __virtual_address_texts[__virtual_address_config] }}"
    dest: "{{ __virtual_address_config }}"
    mode: "0644"
    validate: keepalived --config-test --use-file %s
  when: not ansible_check_mode

- name: Join | Start or reload keepalived
  ansible.builtin.systemd_service:
    name: keepalived.service
    state: reloaded
    enabled: true
  when: not ansible_check_mode

- name: Join | Mark the setup as complete
  ansible.builtin.copy:
    content: "{{ __virtual_address_done_text }}"
    dest: "{{ __virtual_address_done }}"
    mode: "0644"
  when: not ansible_check_mode
