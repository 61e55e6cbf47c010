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

    - name: Look for a container on each node
      monsterstack.swarm._containers:
        call: find
        arguments:
          stack: "{{ __stack }}"
          service: "{{ service }}"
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
    __with_task: "{{ __nodes | map('extract', hostvars) | selectattr('__tasks_here.container', 'defined')
      | map(attribute='inventory_hostname') | first | default('') }}"
  tasks:
    - name: Fail if no task runs
      monsterstack.swarm.say:
        refuse: true
        lines: No responding node runs a task of {{ __stack }}_{{ service }}. The playbook status.yml shows what runs, and where.
      when: not __with_task

    - name: Run the command
      monsterstack.swarm._containers:
        call: execute
        arguments:
          container: "{{ __tasks_here.container }}"
          command: "{{ lookup('monsterstack.swarm._typed_phrase', 'cmd') }}"
      register: __ran

    - name: Print the output
      monsterstack.swarm.say:
        refuse: "{{ __ran.code != 0 }}"
        quoted: true
        lines: "{{ __ran.lines + (['exit code ' ~ __ran.code ~ ', in ' ~ __tasks_here.name ~ ' on ' ~ inventory_hostname] if __ran.code else []) }}"
      when: __ran is not skipped  # a dry run runs nothing
