---
- name: Firewall | Install the firewall
  when: docker_engine_firewall | bool
  block:
    # In force and tried by a new login before the file is in its place: an interrupted run leaves
    # neither a file that was never loaded nor a host that nobody can enter.
    - name: Firewall | Load the firewall rules and test SSH
      monsterstack.swarm._host_firewall:
        call: load
        arguments:
          rules: "{{ __docker_engine_firewall_text }}"

    - name: Firewall | Enable the firewall
      monsterstack.swarm._files:
        call: write
        arguments:
          files: "{{ {__docker_engine_firewall_unit: __docker_engine_firewall_unit_text} }}"
          commands:
            - [systemctl, enable, --now, monsterstack-swarm-firewall.service]  # this reloads systemd too

- name: Firewall | Remove the firewall
  when: not docker_engine_firewall | bool
  block:
    - name: Firewall | Stop the firewall
      ansible.builtin.systemd_service:
        name: monsterstack-swarm-firewall.service
        state: stopped
        enabled: false

    - name: Firewall | Remove the firewall's files
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - "{{ __docker_engine_firewall_unit }}"
        - "{{ __docker_engine_firewall_path }}"
