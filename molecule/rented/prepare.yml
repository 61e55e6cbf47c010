---
- name: Make rented servers of the machines
  hosts: all
  become: true
  gather_facts: false
  vars:
    ansible_user: ops
    ansible_ssh_common_args: -o UserKnownHostsFile=/run/monsterstack-lab/{{ lab_name }}/ssh/known_hosts -o IdentitiesOnly=yes
  tasks:
    - name: A user with a sudo password, ufw, a first boot that goes on, and apt locked for two minutes
      ansible.builtin.script:
        cmd: provider.sh {{ ansible_become_password | quote }}
      changed_when: true

    - name: The provider's firewall lets the controller reach 22, 80 and 443
      ansible.builtin.command:
        argv: [ip, netns, exec, "lab-{{ lab_name }}", nft, -f, "-"]
        stdin: |
          table bridge provider {
            chain inwards {
              type filter hook forward priority 0;
              iifname "host" tcp flags & (syn | ack) == syn tcp dport != { 22, 80, 443 } drop
            }
          }
      changed_when: true
      delegate_to: localhost
      become: false
      run_once: true
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
