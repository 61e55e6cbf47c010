---
# ansible-playbook playbooks/volume_backup.yml [-e do=list|drill|prune]: runs a job of the scheduled backups now.
# It needs no quorum and takes no lock.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: volume_backup

- name: Run the job
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  vars:
    __job: "{{ do | default('backup') }}"
    __members: "{{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='__postgres', default={}) | list }}"
    __has_postgres: "{{ __members | selectattr('lines', 'defined') | list | length > 0 }}"
  tasks:
    # It comes first, so that no row names a file that the backup lacks. One member does the work.
    - name: Run the job for the stack postgres
      when: __job in ['backup', 'drill']
      block:
        - name: Run the job in this node's member
          monsterstack.swarm._pgcluster:
            call: execute
            arguments:
              command: "{{ __job }}"
          register: __postgres
      rescue:
        - name: Go on with the volumes, and fail afterwards
          monsterstack.swarm.say:
            lines: "{{ inventory_hostname }}: the {{ __job }} of PostgreSQL failed. The volumes follow."
          when: __postgres.is_unreached is undefined  # the next task reports that node

    # Also finds the nodes that respond, before one of them is chosen.
    - name: Run the backup job on every node
      monsterstack.swarm._volume_backup:
        call: run
        arguments:
          jobs: "{{ [__job] if __job in ['backup', 'drill'] else [] }}"
      register: __ran

    - name: Apply the retention
      monsterstack.swarm._volume_backup:
        call: run
        arguments:
          jobs: [prune]
      register: __pruned
      run_once: true
      when: __job == 'prune'

    - name: List the snapshots
      monsterstack.swarm._volume_backup_info:
        call: read
        arguments:
          volumes: false
      register: __repository
      run_once: true
      when: __job == 'list'

    - name: Print the result
      monsterstack.swarm.say:
        lines: "{{ __repository | monsterstack.swarm._snapshot_lines(stack | default('')) if __job == 'list'
          else __pruned.report if __job == 'prune'
          else __reports | trim or 'No volume was backed up, so there is nothing to drill.' if __job == 'drill'
          else __reports | trim or 'No volume was backed up.' }}"
        refuse: "{{ __job == 'drill' and not (__reports | trim or __has_postgres) and ansible_play_hosts == ansible_play_hosts_all }}"
      run_once: true
      vars:
        __reports: |-
          {% for one in ansible_play_hosts %}{% for line in hostvars[one].__ran.report %}
          {{ one }}: {{ line }}
          {% endfor %}{% endfor %}

    - name: Fail without PostgreSQL's part
      monsterstack.swarm.say:
        lines: "PostgreSQL got no {{ __job }}: {{ __errors | unique | join(' ') or 'no healthy member responded. Run doctor.yml.' }}"
        refuse: true
      run_once: true
      when: not __has_postgres and (__errors | length > 0 or true in __members | map(attribute='is_due', default=false))
      vars:
        __errors: "{{ __members | rejectattr('is_unreached', 'defined') | select('failed') | map(attribute='msg') | list }}"
