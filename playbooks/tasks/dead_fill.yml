---
- name: Restore the volumes from the backup
  ansible.builtin.include_role:
    name: monsterstack.swarm.stack
    tasks_from: fill.yml
  vars:
    stack_fill:
      hosts: "{{ __dead.hosts }}"
      onto: "{{ __restore.onto }}"
      existing: "{{ __restore.existing }}"
      since: "{{ __placed.record.began }}"
      snapshot: "{{ __choice.snapshot }}"
      from_cluster: "{{ __choice.from_cluster }}"
      logins: "{{ __every_login }}"

- name: Record the age of the data
  monsterstack.swarm._replacement_state:
    call: record_ages
    arguments: {data: "{{ stack_filled.data }}"}
