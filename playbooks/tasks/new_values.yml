---
# Before the first new value: the release that hands them over refuses it too.
- name: Reject extra variables that change images
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      {{ __others | join(', ') }}: what runs is not the image that the stack's files or its last release name, and this run is about
      secrets alone. Write the right image into the files (after a rollback they still name the bad one), then run site.yml.
  when: __others | length > 0 and not __force
  vars:
    __others: "{{ (__inputs.unknown | select('in', __stack_running.running | default({})) | list
      + (__stack_running.running | default({}) | dict2items | selectattr('value.drift', 'defined')
      | selectattr('value.drift', 'contains', 'image') | map(attribute='key'))) | unique }}"

- name: Generate new secrets, and keep the deployed ones
  monsterstack.swarm._controller:
    call: renewed_secrets.begin
    arguments:
      folder: "{{ credentials_folder }}"
      stack: "{{ __stack }}"
      instance: "{{ __instance }}"
      names: "{{ __inputs.renewable }}"
      given: "{{ __inputs.given_secrets }}"
