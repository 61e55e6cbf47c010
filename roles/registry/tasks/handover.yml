---
# Services keep the login that they were deployed with. Noted last: an interrupted run does it again.
- name: Handover | Log in
  ansible.builtin.import_tasks: login.yml

- name: Handover | Update the services' registry logins
  monsterstack.swarm._registry_logins:
    call: renew
    arguments:
      registries: "{{ __registry_addresses }}"
  register: __registry_handed

- name: Handover | Report the services that keep the old login
  monsterstack.swarm.say:
    lines: "{{ __registry_handed.left }}"
  when: __registry_handed.left | length > 0

- name: Handover | Record the new login
  monsterstack.swarm._stack_secrets:
    call: create
    arguments:
      stack: registry
      key: "{{ registry_secret_key }}"
      secrets: "{{ __registry_login_note }}"
  # The note is about the services that were seen to wait, and about no other.
  when: __registry_handed.left | length == __registry_plan.waits | length
