---
# With a misspelt guard_stack the work would be done without its lock.
- name: Reject misspelt inputs
  monsterstack.swarm._controller:
    call: role_inputs.check
    arguments:
      role: guard
  run_once: true
  tags: [always]

# With a misspelt tasks_from the role's main.yml would run.
- name: Reject misspelt keys of the work
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ __guard_unknown | join(', ') }}: guard_work and guard_prepare have no such key. They take name and tasks_from."
  vars:
    __guard_unknown: "{{ [guard_work, guard_prepare] | select('mapping') | map('list') | flatten | reject('in', ['name', 'tasks_from']) }}"
  when: __guard_unknown | length > 0
  tags: [always]

# The nesting is the order in which things end: the probe, the stack's lock, the cluster's. What was not begun
# is not ended. Tagged `always`, because the work has tags of its own.
- name: With the cluster's lock
  block:
    - name: Lock the cluster
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: taken
        wait: "{{ guard_lock_wait }}"
      delegate_to: "{{ guard_through | default(omit, true) }}"
      run_once: true  # it is one lock, however many hosts the work is for
      when: guard_cluster | bool
      tags: [always]

    - name: With the stack's lock
      block:
        # Its answer is what the cluster remembers of the stack; the work and others read it by this name.
        - name: Lock the stack
          monsterstack.swarm._stack_lock:
            stack: "{{ guard_stack }}"
            state: taken
            wait: "{{ guard_lock_wait }}"
          register: guard_running
          when: guard_stack | length > 0
          tags: [always]

        - name: Prepare the operation
          ansible.builtin.import_tasks: "{{ 'role.yml' if guard_prepare is mapping else guard_prepare }}"
          vars:
            __guard_part: "{{ guard_prepare }}"

        - name: With a probe
          block:
            - name: Start the probe
              monsterstack.swarm._availability_probe:
                state: started
                probe: "{{ guard_probe }}"
              delegate_to: "{{ guard_probe_through | default(omit, true) }}"
              become: false
              register: __guard_begun
              when: guard_probe | length > 0
              tags: [always]

            # Required by the role's specification; the default is for who checks the role's syntax alone.
            - name: Run the operation
              ansible.builtin.import_tasks: "{{ 'role.yml' if guard_work | default('') is mapping else guard_work | default('nothing.yml') }}"
              vars:
                __guard_part: "{{ guard_work }}"

          always:
            - name: Stop the probe
              monsterstack.swarm._availability_probe:
                state: stopped
                probe: "{{ guard_probe }}"
              register: guard_probed
              when: (__guard_begun | default({})).pid is defined
              tags: [always]

            - name: Print the probe's report
              monsterstack.swarm.say:
                lines: "{{ guard_probed.lines }}"
              when:
                - guard_report | bool
                - (guard_probed | default({})).lines is defined
              tags: [always]

      always:
        - name: Unlock the stack
          monsterstack.swarm._stack_lock:
            stack: "{{ guard_stack }}"
            state: released
          when: guard_stack | length > 0 and not guard_keep | bool
          tags: [always]

  always:
    - name: Unlock the cluster
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: released
      delegate_to: "{{ guard_through | default(omit, true) }}"
      run_once: true
      when: guard_cluster | bool and not guard_keep | bool
      tags: [always]

- name: Fail the run if requests were lost
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ guard_refusal | format((guard_probed.report | default({})).failed | default(0)) }}"
  when:
    - guard_refusal | length > 0
    - (guard_probed | default({})).report is defined
    - guard_probed.report.failed > 0
  tags: [always]
