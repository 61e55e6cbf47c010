---
# ansible-playbook playbooks/node_replace.yml -e node=w2: a reinstalled machine takes the place of the earlier one of
# its name, and gets back that one's images and data. If it is interrupted, run it again.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: node_replace
    preflight_parts: [docker_engine, swarm, registry, shared_storage, virtual_address, images, stack, volume_backup]
    preflight_reads_stack: true

- name: Find the reinstalled machines
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    preflight_join: true
    preflight_stacks: true
    preflight_skip_unreachable: true  # site.yml reports such a host
  tasks:
    - name: Validate the inventory before any host is contacted
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: controller.yml

    - name: Gather facts
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: look.yml

    - name: Find the earlier nodes
      monsterstack.swarm._controller:
        call: replacement.find_reinstalled
      register: __dead
      run_once: true

    - name: Choose the manager to work through
      ansible.builtin.add_host:
        name: "{{ __dead.primary }}"
        groups: replaces_nodes
      changed_when: false
      when: __dead.is_due

- name: Bring back what the earlier nodes had
  hosts: "{{ 'replaces_nodes' if 'replaces_nodes' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __record: "{{ __held.record | default(__dead.record) }}"
  tasks:
    - name: With the cluster's lock
      when: __dead.needs_lock
      block:
        - name: Lock the cluster
          monsterstack.swarm._stack_lock:
            scope: cluster
            state: taken
            wait: "{{ __lock_wait }}"

        - name: Stop the services whose data is lost
          ansible.builtin.include_tasks: tasks/dead_hold.yml
          when: __dead.has_loss
      always:
        - name: Leave the lock to the next step
          monsterstack.swarm._stack_lock:
            scope: cluster
            state: released

    - name: In a dry run, plan no release while the registry is lost
      when: ansible_check_mode and __record.lacks_images
      block:
        - name: Leave the releases out
          ansible.builtin.add_host:
            name: "{{ inventory_hostname }}"
            groups: nothing_to_release
          changed_when: false

        - name: Print what the dry run cannot show
          monsterstack.swarm.say:
            lines: The stacks are compared with their files only once the registry is back.

    - name: End here if nothing has to come back
      ansible.builtin.meta: end_play
      when: ansible_check_mode or __record.is_back

    - name: Join the new machines, and bring back the images and the data
      ansible.builtin.include_tasks: tasks/dead_return.yml

- name: Apply the inventory with the new node
  ansible.builtin.import_playbook: site.yml
  vars:
    preflight_operation: node_replace
    preflight_replace: true

- name: Report on the replacement
  hosts: "{{ 'replaces_nodes' if 'replaces_nodes' in groups and not ansible_check_mode else 'all:!all' }}"
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Print the age of the data, and the DNS records
      monsterstack.swarm._controller:
        call: replacement.report
        arguments: {record: "{{ __returned.record | default(__held.record | default(__dead.record)) }}"}
