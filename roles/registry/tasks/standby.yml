---
# An entry point for the end of a release.
- name: Standby | Pull the images that the node may have to run
  monsterstack.swarm._registry_logins:
    call: pull_standby
    arguments:
      images: "{{ registry_standby_images }}"
      username: "{{ registry_user }}"
      password: "{{ registry_password }}"
  register: __registry_standby

- name: Standby | Warn of images that were not pulled
  monsterstack.swarm.say:
    lines: >-
      Warning: {{ inventory_hostname }} lacks images, so some tasks cannot move there while the registry is down
      ({{ __registry_standby.problems | join('; ') }}). The next site.yml tries again.
  when: __registry_standby.problems | default([]) | length > 0
