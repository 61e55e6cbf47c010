---
- name: A computer with Docker, and containers on it
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Start the virtual machine, route the containers' network through it, start the containers
      ansible.builtin.command:
        cmd: "{{ item }}"
        chdir: "{{ playbook_dir }}"
      loop:
        - ../../bin/lab -i vm up --kernel fast
        - ip route replace 198.18.51.0/24 via 198.18.50.11
        - ../../bin/lab -i vm ssh laptop sudo iptables -I DOCKER-USER -i eth0 -d 198.18.51.0/24 -j ACCEPT
        - ./lab up
      loop_control:
        break_when: started is failed
      register: started
      changed_when: true
