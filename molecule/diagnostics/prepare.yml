---
- name: Give the worker the SSH port that the inventory names
  hosts: w1
  become: true
  gather_facts: false
  vars:
    ansible_port: 22
  tasks:
    - name: Keep the lab's port beside it
      ansible.builtin.copy:
        content: |
          Port 22
          Port 2222
        dest: /etc/ssh/sshd_config.d/port.conf
        mode: "0644"
      notify: Restart sshd
  handlers:
    - name: Restart sshd
      ansible.builtin.systemd_service:
        name: ssh
        state: restarted
