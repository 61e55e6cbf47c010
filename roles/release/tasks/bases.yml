---
- name: Look up the base images
  monsterstack.swarm._image_info:
    call: look_up
    arguments:
      references: "{{ __inputs.unknown_bases }}"
      logins: "{{ __registries_tried }}"  # a dry run logs nobody in
  register: release_base_images

- name: Resolve the stack configuration with their digests
  ansible.builtin.import_role:
    name: monsterstack.swarm.preflight
    tasks_from: inputs.yml
