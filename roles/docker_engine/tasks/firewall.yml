---
- name: Firewall | Install the firewall
  when: docker_engine_firewall | bool
  block:
    # In force and tried by a new login before the file is in its place: an interrupted run leaves
    # neither a file that was never loaded nor a host that nobody can enter.
    - name: Firewall | Load the firewall rules and test SSH
      monsterstack.swarm.host_firewall:
        rules: "{{ __docker_engine_firewall_text }}"

    - name: Firewall | Write the firewall's systemd unit
      ansible.builtin.copy:
        content: "{{ __docker_engine_firewall_unit_text }}"
        dest: "{{ __docker_engine_firewall_unit }}"
        mode: "0644"

    - name: Firewall | Enable the firewall
      ansible.builtin.systemd_service:
        name: monsterstack-swarm-firewall.service
        state: started
        enabled: true
        daemon_reload: true
      when: not ansible_check_mode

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
