---
# ansible-playbook playbooks/locks.yml [-e release_lock=NAME]: who works on which stack or on the cluster, since when,
# and when that lock ends by itself. A lock that is in use is freed only with -e force=true: its run then stops at its next step.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

- name: Query the managers
  hosts: managers:localhost
  become: true
  gather_facts: false
  tasks:
    - name: Continue even if no node responds
      ansible.builtin.import_tasks: tasks/nodes_only.yml

    - name: Read the locks
      monsterstack.swarm._stack_lock:
        state: read
      register: __locks

    # One that answers is enough.
    - name: Continue with the hosts that respond
      ansible.builtin.meta: clear_host_errors

- name: Show the locks, and free one
  hosts: "{{ __answering }}"
  gather_facts: false
  vars:
    __answering: "{{ groups['managers'] | default([]) | map('extract', hostvars) | selectattr('__locks', 'defined')
      | selectattr('__locks.locks', 'defined') | map(attribute='inventory_hostname') | first | default('localhost') }}"
  tasks:
    - name: Print the locks
      monsterstack.swarm.say:
        refuse: "{{ __locks.locks is not defined }}"
        lines: "{{ __locks.lines | default(['No manager responds. playbooks/doctor.yml shows the cause.']) or ['Nobody has a lock.'] }}"

    - name: Free the lock
      monsterstack.swarm._stack_lock:
        state: freed
        name: "{{ release_lock }}"
        force: "{{ force | default(false) | bool }}"
      become: true
      when: release_lock is defined
