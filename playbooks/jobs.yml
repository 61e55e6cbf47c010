---
# ansible-playbook playbooks/jobs.yml [-e do=logs|run -e job=invoices]: lists the scheduled jobs, shows the logs of one, or runs it now.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: jobs

- name: Work through a manager that has a quorum
  hosts: managers
  become: true
  gather_facts: false
  vars:
    __responding: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('__pinged.problem', 'defined')
      | rejectattr('__pinged.problem') | map(attribute='inventory_hostname') }}"
  tasks:
    - name: Find the managers that respond
      monsterstack.swarm._scheduled_jobs:
        call: ping
      vars:
        __skip_unreachable: true
      register: __pinged

    - name: Fail if no manager responds
      monsterstack.swarm.say:
        refuse: true
        lines: None of {{ groups['managers'] | join(', ') }} reports a swarm. playbooks/doctor.yml shows the cause.
      run_once: true
      when: __responding | length == 0

    - name: Leave out the other managers
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __responding[:1]

    - name: List, read or run the jobs
      monsterstack.swarm._scheduled_jobs:
        call: respond
        arguments:
          do: "{{ do | default('list') }}"
          stack: "{{ stack | default('') }}"
          job: "{{ job | default('') }}"
      register: __jobs

    - name: Print the result
      monsterstack.swarm.say:
        lines: "{{ __jobs.lines }}"
        quoted: "{{ do | default('list') != 'list' }}"

    # The log stays out of this error, which notifications repeat.
    - name: Fail if the run failed
      monsterstack.swarm.say:
        refuse: true
        lines: "{{ __jobs.problem }}"
      when: __jobs.problem | length > 0
