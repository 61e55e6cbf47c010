---
# On a manager, once the services of the lost data are stopped. Each step does only what an earlier run has left.
- name: Bring back the images and the data
  vars:
    __choice: {snapshot: "{{ snapshot | default('') | string }}", from_cluster: "{{ from_cluster | default('') | string }}"}
    __sources: "{{ sources | default('') }}"
  block:
    - name: Bring back the stopped services first
      block:
        - name: Set up the new machines without a release
          monsterstack.swarm._controller:
            call: replacement.join
            arguments: {record: "{{ __record }}"}
          when: __dead.joins

        - name: Push the images of the stopped services
          ansible.builtin.include_tasks: dead_images.yml
          vars:
            __only_for: "{{ __record.data }}"
          when: __record.lacks_images and __record.data | length > 0

        - name: Restore the data, and start its services
          ansible.builtin.import_tasks: dead_data.yml
      always:
        # Also after a failure, so that a repository that is down leaves no registry empty.
        - name: Fill the new registry
          ansible.builtin.include_tasks: dead_images.yml
          vars:
            __only_for: []
          when: __record.lacks_images

    - name: Record whether everything is back
      monsterstack.swarm._replacement_state:
        call: end
        arguments: {homes: "{{ __placed.homes }}"}
      register: __returned
  always:
    - name: Unlock the cluster
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: released

- name: Report what is not back
  monsterstack.swarm._controller:
    call: replacement.check
    arguments:
      record: "{{ __returned.record }}"
      homes: "{{ __placed.homes }}"
      lost: "{{ __rebuilt.lost | default(__followed.lost | default([])) }}"
      pushes: "{{ __pushed.results | default([]) }}"
  register: __checked

- name: Wait until the services are healthy
  monsterstack.swarm.stack_verdict:
    stack: "{{ item.key }}"
    services: "{{ item.value }}"
    timeout: "{{ stack_timeout | default(0) | int or omit }}"
    patience: "{{ stack_patience | default(90) }}"
  loop: "{{ __checked.services | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
