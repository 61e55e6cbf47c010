---
# On a manager, once the dead nodes have left the swarm. Each step does only what an earlier run has left.
- name: Bring back the images and the data
  vars:
    __choice: {snapshot: "{{ snapshot | default('') | string }}", from_cluster: "{{ from_cluster | default('') | string }}"}
  block:
    - name: Fill the new registry
      ansible.builtin.include_tasks: dead_images.yml
      when: __record.lacks_images

    - name: Lock the cluster
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: taken
        wait: "{{ __lock_wait }}"

    - name: Restore the data, and start its services
      ansible.builtin.import_tasks: dead_data.yml
  always:
    - name: Unlock the cluster
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: released

- name: Report what is not back
  monsterstack.swarm._replacement:
    step: check
    results:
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
