---
- name: Give two machines the names of other systems
  hosts: m1:w2
  become: true
  gather_facts: false
  vars:
    ansible_port: 22
    ansible_python_interpreter: /usr/bin/python3
    releases:
      m1: {ID: rocky, VERSION_ID: "9.6", PRETTY_NAME: Rocky Linux 9.6}
      w2: {ID: ubuntu, VERSION_ID: "24.04", VERSION_CODENAME: noble, PRETTY_NAME: Ubuntu 24.04}
  tasks:
    - name: Write os-release
      ansible.builtin.copy:
        content: |
          {% for key, value in releases[inventory_hostname].items() %}
          {{ key }}="{{ value }}"
          {% endfor %}
        dest: /usr/lib/os-release
        mode: "0644"

    - name: Add Rocky's Python 3.9 and its repository
      ansible.builtin.script:
        cmd: rocky.sh {{ docker_engine_repository_url }}
      changed_when: true
      when: inventory_hostname == 'm1'

    - name: Add the inventory's SSH port to the lab's
      ansible.builtin.copy:
        content: |
          Port 22
          Port 2222
        dest: /etc/ssh/sshd_config.d/port.conf
        mode: "0644"
      notify: Restart sshd
      when: inventory_hostname == 'w2'
  handlers:
    - name: Restart sshd
      ansible.builtin.systemd_service:
        name: ssh
        state: restarted

- name: Make a rented server
  hosts: w3
  become: true
  gather_facts: false
  vars:
    ansible_user: ops
    ansible_ssh_common_args: -o UserKnownHostsFile={{ lab_folder }}/ssh/known_hosts -o IdentitiesOnly=yes
  tasks:
    - name: Add a user with a sudo password, ufw, and a kernel setting
      ansible.builtin.script:
        cmd: provider.sh {{ ansible_become_password | quote }}
      changed_when: true
