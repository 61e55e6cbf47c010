---
# ansible-playbook playbooks/teardown.yml -e confirm=monsterstack [-e volumes=true] [-e swarm=true]
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_from_record: true
    preflight_operation: teardown
    preflight_ending: true  # what only the swarm knows does not go with it
    preflight_skip_unreachable: "{{ not swarm | default(false) | bool }}"  # every node has to leave the swarm
    # The swarm goes with all stacks that are in it.
    preflight_lock: "{{ 'cluster' if swarm | default(false) | bool else '' }}"

- name: Remove the stack
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  pre_tasks:
    - name: Protect the data outside volumes
      monsterstack.swarm._controller:
        call: container_data.protect
        arguments:
          stack: "{{ omit if swarm | default(false) | bool else __stack }}"
          mode: "{{ 'delete' if volumes | default(false) | bool else 'remove' }}"
      register: __protected

    - name: Save a copy of the data
      monsterstack.swarm._container_save:
        call: save
        arguments:
          tasks: "{{ item.tasks }}"
          required: true
      loop: "{{ __protected.to_save | default([]) }}"
      loop_control: {label: "{{ item.node }}"}
      delegate_to: "{{ item.node }}"
  roles:
    - role: monsterstack.swarm.guard
      guard_stack: "{{ __stack }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_work: {name: monsterstack.swarm.stack, tasks_from: remove.yml}
      vars:
        stack_name: "{{ __stack }}"
        stack_keep_volumes: "{{ not volumes | default(false) | bool }}"
        stack_alone: "{{ swarm | default(false) | bool }}"  # the swarm would take the stacks of others with it
        stack_keeps_secrets: "{{ __inputs.unread != '' }}"  # only the definition says which of them exist nowhere else
        # A node that was down during an earlier teardown still has that stack's images.
        stack_built_images: "{{ __nodes | map('extract', hostvars, ['preflight_host', 'sources']) | select('defined') | combine | list }}"

- name: Remove its volumes
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  # A swarm that its managers have left could not be taken apart any more.
  max_fail_percentage: "{{ 0 if swarm | default(false) | bool else 100 }}"  # ansible-core 2.19 evaluates no any_errors_fatal
  vars_files: [vars/common.yml]
  vars:
    __skip_unreachable: "{{ not swarm | default(false) | bool }}"
    # One without an engine, or with a stopped one, keeps nobody from the rest: the last play names it.
    __leaves: "{{ swarm | default(false) | bool and stack_volumes_removed is not skipped }}"
    __removed: "{{ hostvars[groups['swarm_primary'][0]].stack_removed | default({}) if groups['swarm_primary'] | default([]) else {} }}"
    __has_address: "{{ (preflight_host | default({})).files['/etc/monsterstack-swarm-address'] is defined }}"
  pre_tasks:
    - name: Leave out the unreachable host
      ansible.builtin.meta: end_host
      when: preflight_host.left_out is defined
  tasks:
    - name: Remove the stack's data from this node
      ansible.builtin.import_role:
        name: monsterstack.swarm.stack
        tasks_from: remove_data.yml
      vars:
        stack_unused_images: "{{ [] if swarm | default(false) | bool else __removed.unused | default([])
          | select('in', preflight_host.images | default([])) }}"
        stack_name: "{{ __stack }}"
        stack_host_info: "{{ preflight_host | default({}) }}"
        # The play before is passed over where no manager was found, and every refusal stands in it.
        stack_gone: "{{ groups['swarm_primary'] | default([]) | map('extract', hostvars) | selectattr('stack_removed.removed', 'defined') | length == 1 }}"
        stack_keep_volumes: "{{ not volumes | default(false) | bool }}"

    - name: Let the registry's unused images expire
      monsterstack.swarm._registry_expire:
        call: expire
        arguments:
          address: "{{ __run.registry }}"
          torn_down: "{{ __removed.retired }}"
          keep_days: "{{ registry_keep_days | default(omit) }}"
          remove: "{{ false if 'guest_project' in groups else registry_auto_prune | default(omit) }}"
      when:
        - not swarm | default(false) | bool and stack_volumes_removed.left is defined
        - "'registry_data' in preflight_host.volumes | default([], true)"
        - __run.managed_registry and __removed.retired | default([]) | length > 0

    - name: End here if the swarm stays
      ansible.builtin.meta: end_host
      when: not swarm | default(false) | bool

    # Else keepalived would go on with it, and find a later web server healthy.
    - name: Remove the virtual IP
      ansible.builtin.include_role:
        name: monsterstack.swarm.virtual_address
        tasks_from: leave.yml
      when: __leaves and __has_address

    - name: Remove the timer of scheduled jobs
      ansible.builtin.include_role:
        name: monsterstack.swarm.scheduled_jobs
        tasks_from: remove.yml
      when: __leaves and preflight_host.job_timer | default(none) is not none

    - name: Leave the swarm
      community.docker.docker_swarm:
        state: absent
        force: true
      register: __left_swarm
      until: __left_swarm is succeeded  # the engine waits only 15 s for its node to stop
      retries: 3
      delay: 5
      when: __leaves

- name: Print what is left
  hosts: swarm_primary
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Drop the databases of a preview
      ansible.builtin.include_tasks: tasks/postgres_command.yml
      vars:
        __postgres_command: drop
        __postgres_dump: ""
        __postgres_request: {stack: "{{ __stack }}"}
      when: volumes | default(false) | bool and __inputs.databases | default({}) is truthy and __instance

    - name: Print what is left
      monsterstack.swarm.say:
        lines:
          - "{{ 'would be removed' if ansible_check_mode else 'removed' }}: {{ (stack_removed.removed + __gone) | join(', ')
            or 'nothing, there was no such stack' }}"
          - "volumes left, of all stacks: {{ __left | join(', ') or 'none' }}{{ ', on the nodes that responded. Not checked: '
            ~ __unasked | join(', ') if __unasked else '' }}"
          - "{{ ('The swarm would go' if ansible_check_mode else 'The swarm is gone') ~ '; the engines stay.' ~ __unleft if swarm | default(false) | bool
            else 'The swarm, its registry and the engines stay.' }}"
          - "Passwords and the private CA stay in {{ credentials_folder }}.{{ ' To deploy the last tag again, with missing images built from the'
            ~ ' current sources: ansible-playbook site.yml -e stack=' ~ __stack ~ ' -e tag=' ~ stack_removed.tag if stack_removed.tag else '' }}"
      vars:
        __unasked: "{{ __nodes | reject('in', __nodes | map('extract', hostvars) | selectattr('stack_volumes_removed.left', 'defined')
          | map(attribute='inventory_hostname')) }}"
        __unleft: "{{ ' ' ~ __unasked | join(', ') ~ ' did not hear of it: before they join another one, docker swarm leave --force there.'
          if __unasked else '' }}"
        __gone: "{{ __nodes | map('extract', hostvars, ['stack_volumes_removed', 'removed']) | select('defined') | flatten }}"
        __left: "{{ __nodes | map('extract', hostvars, ['stack_volumes_removed', 'left']) | select('defined') | flatten }}"

    - name: Fail if an unreachable node may keep volumes that were to be removed
      monsterstack.swarm.say:
        refuse: true
        lines: >-
          Volumes of the stack {{ __stack }} may be left on {{ __unreachable | join(', ') }}, which this run did not reach.
          Run the same command again when every node responds.
      vars:
        __hosts: "{{ __nodes | map('extract', hostvars) }}"
        __unreachable: "{{ (__hosts | selectattr('preflight_host.left_out', 'defined') + __hosts | selectattr('stack_volumes_removed.left_out', 'defined'))
          | map(attribute='inventory_hostname') }}"
        __cleaned: "{{ __hosts | selectattr('stack_volumes_removed.left', 'defined') | map(attribute='preflight_host.swarm.node_id') }}"
      when:
        - volumes | default(false) | bool and __unreachable | length > 0
        # Once the services are gone, only the stack file says whether there were volumes.
        - stack_removed.volume_nodes | reject('in', __cleaned) | length > 0 if stack_removed.volume_nodes is not none
          else __inputs.unread != '' or __compose_draft.volumes | default({}, true) | length > 0
