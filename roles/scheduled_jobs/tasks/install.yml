---
- name: Install | Store the registry logins
  monsterstack.swarm._files:
    call: write_private
    arguments:
      path: "{{ __scheduled_jobs_folder }}/logins.json"
      text: "{{ scheduled_jobs_logins | to_json }}"
  vars:
    __skip_unreachable: true  # a manager may have gone down during the release, and the others start the jobs
  register: __scheduled_jobs_stored

- name: Install | Leave out the unreachable host
  ansible.builtin.meta: end_host
  when: __scheduled_jobs_stored.left_out is defined

- name: Install | Turn the repair of lost endpoints off
  ansible.builtin.file:
    path: "{{ __scheduled_jobs_folder }}/repair-endpoints"
    state: absent
  when: not scheduled_jobs_repair_endpoints | bool and __scheduled_jobs_folder ~ '/repair-endpoints' in scheduled_jobs_host_info.files

- name: Install | Write the program and start its timer
  monsterstack.swarm._files:
    call: write
    arguments:
      folders: "{{ dict(__scheduled_jobs_program_files | map('dirname') | product(['0755'])) }}"
      files: "{{ dict((__scheduled_jobs_program_files + __scheduled_jobs_unit_files) | zip(__scheduled_jobs_texts))
        | combine({__scheduled_jobs_folder ~ '/repair-endpoints': ''} if scheduled_jobs_repair_endpoints | bool else {}) }}"
      commands:
        - [systemctl, enable, --now, swarm-jobs.timer]  # this reloads systemd too
  diff: false
  vars:
    ansible_no_target_syslog: true  # the journal would get the whole program

- name: Install | Store the receivers of notifications
  monsterstack.swarm._files:
    call: write_private
    arguments:
      path: "{{ __scheduled_jobs_receivers_file }}"
      text: "{{ scheduled_jobs_receivers | to_json }}"
  when: scheduled_jobs_receivers is truthy

- name: Install | End the notifications
  ansible.builtin.file:
    path: "{{ __scheduled_jobs_receivers_file }}"
    state: absent
  when: __scheduled_jobs_has_other_receivers and scheduled_jobs_receivers is falsy

- name: Install | Mark the setup as complete
  monsterstack.swarm._files:
    call: write_private
    arguments:
      path: "{{ __scheduled_jobs_folder }}/installed"
      text: "{{ __scheduled_jobs_digest }}"
