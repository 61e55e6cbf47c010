---
# In the play that gathers the facts: Ansible goes on after a rejection if a host of the play was lost in an earlier one.
# Each task runs once, so a further host costs none.
- name: Run the steps
  ansible.builtin.import_tasks: steps.yml
  run_once: true

# The primary is the first manager that responds: what a run leaves on it is found there by the next one.
- name: Group the hosts
  ansible.builtin.add_host:
    name: "{{ item.key }}"
    groups: "{{ item.value }}"
  loop: "{{ __preflight_result.groups | default({}) | dict2items }}"
  loop_control:
    label: "{{ item.key }}: {{ item.value | join(', ') }}"
  changed_when: false

- name: End preflight here if nothing has to be prepared
  ansible.builtin.meta: end_play
  when: __preflight_result.done

- name: Prepare the work
  ansible.builtin.include_tasks:
    file: needed.yml
    apply:
      tags: [always]
  tags: [always]
