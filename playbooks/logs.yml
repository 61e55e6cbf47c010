---
# ansible-playbook playbooks/logs.yml [-e service=frontend] [-e since=10m] [-e grep=TEXT] [-e lines=200]: what a stack's tasks
# wrote, on all nodes, by time. Changes nothing.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: logs

- name: Read the logs on every node
  hosts: managers:~(managers|workers)$:localhost
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Continue even if no node responds
      ansible.builtin.import_tasks: tasks/nodes_only.yml

    - name: Read the stack's logs
      monsterstack.swarm._containers:
        call: read_logs
        arguments:
          node: "{{ inventory_hostname }}"
          stack: "{{ __stack }}"
          service: "{{ service | default('') }}"
          since: "{{ since | default(omit) }}"
          grep: "{{ lookup('monsterstack.swarm._typed_phrase', 'grep') }}"
          lines: "{{ lines | default(200) }}"
      vars:
        __skip_unreachable: true
      register: __containers

- name: Show the logs
  hosts: localhost
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Print the logs in time order, or fail if no node knows the name
      monsterstack.swarm._controller:
        call: containers_report.print_logs
        arguments:
          nodes: "{{ __nodes }}"
          stack: "{{ __stack }}"
          service: "{{ service | default('') }}"
          lines: "{{ lines | default(200) }}"
