---
# Takes the step `__stack_password_step` for each database that the release gives another password.
- name: Passwords | Ask or change the databases
  monsterstack.swarm._database_password:
    call: take_step
    arguments:
      step: "{{ __stack_password_step }}"
      service: "{{ item.key }}"
      may_change: "{{ stack_may_change_passwords }}"
  loop: "{{ stack_plan.passwords | items2dict(key_name='service', value_name='host') | dict2items }}"
  loop_control: {label: "{{ item.key }}"}
  delegate_to: "{{ item.value or inventory_hostname }}"
  register: __stack_passwords

- name: Passwords | Reject a password that a server lacks
  monsterstack.swarm._controller:
    call: database_passwords.judge
    arguments:
      results: "{{ __stack_passwords.results }}"
      may_change: "{{ stack_may_change_passwords }}"
  when: __stack_password_step in ['checked', 'changed']
