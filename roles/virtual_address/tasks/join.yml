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
# The program follows its unit, because under an older unit its 1 would mean unhealthy.
# With the mark `begun`, a run without the address removes everything after an interruption.
- name: Join | Install and start the health check and the rules for responses in flight
  monsterstack.swarm._files:
    call: write
    arguments:
      files: "{{ dict(__virtual_address_paths | zip(__virtual_address_paths | map('extract', __virtual_address_texts)))
        | combine({__virtual_address_done: 'begun'}) }}"
      commands:
        - [systemctl, enable, edge-health.service]  # this reloads systemd too
        - [systemctl, restart, edge-health.service]  # an interrupted run may have left the old one running
  vars:
    __virtual_address_paths: ["{{ __virtual_address_rules }}", "{{ __virtual_address_unit }}", "{{ __virtual_address_program }}"]
    ansible_no_target_syslog: true  # the journal would get the whole program

# A reload without the file would take the address from its holder.
- name: Join | Wait for the first result of the health check
  ansible.builtin.wait_for:
    path: "{{ __virtual_address_state }}"
    timeout: 60
    msg: The health check has written no result. See 'journalctl -u edge-health' on {{ inventory_hostname }}.
  when: not ansible_check_mode

# keepalived itself says whether it could read the file; a running one keeps its address over a reload.
- name: Join | Configure keepalived
  monsterstack.swarm._files:
    call: write
    arguments:
      files: "{{ {__virtual_address_config: __virtual_address_texts[__virtual_address_config]} }}"
      validate: [keepalived, --config-test, --use-file, "%s"]
  when: not ansible_check_mode

- name: Join | Start or reload keepalived
  ansible.builtin.systemd_service:
    name: keepalived.service
    state: reloaded
    enabled: true
  when: not ansible_check_mode

- name: Join | Mark the setup as complete
  monsterstack.swarm._files:
    call: write
    arguments:
      files: "{{ {__virtual_address_done: __virtual_address_done_text} }}"
  when: not ansible_check_mode
