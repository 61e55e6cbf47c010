---
# ansible-playbook playbooks/exec.yml -e service=frontend -e cmd='ls -l /tmp': runs a command in one running task of a service,
# wherever that is. The command is text for the shell of the image; Ansible evaluates nothing in it.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: exec

- name: Find the service's tasks
  hosts: managers:~(managers|workers)$:localhost
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Continue even if no node responds
      ansible.builtin.import_tasks: tasks/nodes_only.yml

    - name: List each node's containers
      community.docker.docker_host_info:
        containers: true
        containers_filters:
          label: "com.docker.swarm.service.name={{ __stack }}_{{ service }}"
          status: running
      register: __tasks_here

    # One node with a task is enough.
    - name: Continue with the hosts that respond
      ansible.builtin.meta: clear_host_errors

- name: Run the command in one task
  hosts: "{{ __with_task | default('localhost', true) }}"
  become: "{{ __with_task | length > 0 }}"
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __with_task: "{{ __nodes | map('extract', hostvars) | selectattr('__tasks_here.containers', 'defined')
      | selectattr('__tasks_here.containers') | map(attribute='inventory_hostname') | first | default('') }}"
  tasks:
    - name: Fail if no task runs
      monsterstack.swarm.say:
        refuse: true
        lines: No responding node runs a task of {{ __stack }}_{{ service }}. The playbook status.yml shows what runs, and where.
      when: not __with_task

    # Ansible rejects a result that is not UTF-8, so iconv drops such bytes.
    - name: Run the command
      ansible.builtin.command:
        argv:
          - bash
          - -c
          - docker exec "$1" sh -c "$2" > >(iconv -c -f UTF-8 -t UTF-8) 2> >(iconv -c -f UTF-8 -t UTF-8 >&2)
          - exec
          - "{{ __tasks_here.containers[0].Id }}"
          - "{{ lookup('monsterstack.swarm._typed_phrase', 'cmd') }}"
        expand_argument_vars: false
      register: __ran
      changed_when: true
      # The exit code is the command's: the next task ends with it.
      failed_when: __ran.rc is not defined

    - name: Print the output
      monsterstack.swarm.say:
        refuse: "{{ __ran.rc != 0 }}"
        quoted: true
        lines: "{{ __ran.stdout_lines + __ran.stderr_lines + (['exit code ' ~ __ran.rc ~ ', in ' ~ __tasks_here.containers[0].Names[0][1:]
          ~ ' on ' ~ inventory_hostname] if __ran.rc else []) }}"
      when: __ran is not skipped  # a dry run runs nothing
