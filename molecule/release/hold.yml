---
# A deployer that has a lock for as long as a test wants: [-e scope=cluster] -e held=STACK -e go_on=FILE.
- name: Hold a lock
  hosts: managers[0]
  become: true
  gather_facts: false
  tasks:
    - name: Hold it
      block:
        - name: Take it
          monsterstack.swarm._stack_lock:
            scope: "{{ scope | default('stack') }}"
            stack: "{{ held }}"
            state: taken
            wait: "{{ lock_wait | default(0) | int }}"

        - name: Work until the test says so
          ansible.builtin.import_tasks: tasks/turn.yml

        - name: The next step on a manager
          monsterstack.swarm.stack_verdict:
            stack: bystander
            timeout: 60

      always:
        - name: Give it back
          monsterstack.swarm._stack_lock:
            scope: "{{ scope | default('stack') }}"
            stack: "{{ held }}"
            state: released
