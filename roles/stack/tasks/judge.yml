---
# Called by name, by who has no lock yet: judges what runs, and ends before anything is said or changed where
# something is to be released.
- name: Judge | Compare the compose file with what runs
  ansible.builtin.import_tasks: compare.yml

- name: Judge | Leave what changes something to who has the lock
  ansible.builtin.meta: end_role
  when:
    - not stack_plan.stands | default(false)  # first: for the rest all secrets are evaluated
    - __stack_changes or __stack_secrets_old | length > 0 or not stack_plan.settled
  vars:
    __stack_secrets_wanted: "{{ __stack_secret_names.values() | list }}"  # plan.yml has not run

- name: Judge | Take what was seen for the verdict
  monsterstack.swarm.stack_verdict:
    stack: "{{ stack_name }}"
    before: "{{ stack_running.versions }}"
    settled: "{{ stack_plan.settled }}"
  register: stack_result

# The role ends where it would skip the rest: a run with nothing to do skips no task.
- name: Judge | End here where nobody asks for a page
  ansible.builtin.meta: end_role
  when:
    - not __stack_smokes
    - __stack_well

- name: Judge | Ask as a visitor does
  ansible.builtin.import_tasks: smoke.yml
  when: __stack_smokes

- name: Judge | End here where all is well
  ansible.builtin.meta: end_role
  when: __stack_well

- name: Judge | Say what is wrong, of it or beside it
  ansible.builtin.include_tasks: unwell.yml
