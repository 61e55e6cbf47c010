---
# ansible-playbook playbooks/audit.yml [-e table=FILE]: the CIS Docker Benchmark, read from the running nodes. Changes nothing.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

- name: Check every node
  hosts: managers:~(managers|workers)$:localhost
  become: true
  gather_facts: false
  tasks:
    - name: Continue even if no node responds
      ansible.builtin.import_tasks: tasks/nodes_only.yml

    - name: Audit the engine, its files and the running containers
      monsterstack.swarm._cis_checks:
        call: audit
      register: __cis_checks

- name: Report the audit
  hosts: localhost
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Report the results
      monsterstack.swarm._controller:
        call: cis_report.print_table
        arguments:
          nodes: "{{ __nodes }}"
          exceptions: "{{ hostvars[__nodes | first].audit_exceptions | default({}) }}"
          file: "{{ [__run.here, table | default('artifacts/cis.md') | expanduser] | path_join }}"
