---
- name: Give the machines the names of other systems
  hosts: rocky:ubuntu
  become: true
  gather_facts: false
  vars:
    ansible_python_interpreter: /usr/bin/python3
    releases:
      rocky: {ID: rocky, VERSION_ID: "9.6", PRETTY_NAME: Rocky Linux 9.6}
      ubuntu: {ID: ubuntu, VERSION_ID: "24.04", VERSION_CODENAME: noble, PRETTY_NAME: Ubuntu 24.04}
  tasks:
    - name: Write os-release
      ansible.builtin.copy:
        content: |
          {% for key, value in releases[inventory_hostname].items() %}
          {{ key }}="{{ value }}"
          {% endfor %}
        dest: /usr/lib/os-release
        mode: "0644"

    - name: Add what Rocky has, Python 3.9 and a repository of its own
      ansible.builtin.script:
        cmd: rocky.sh {{ docker_engine_repository_url }}
      changed_when: true
      when: inventory_hostname == 'rocky'
