---
# With build=false, missing images are rejected before anything is locked or changed.
- name: Read what runs now
  ansible.builtin.import_role:
    name: monsterstack.swarm.preflight
    tasks_from: running.yml

- name: Do without the registry while its node is down
  ansible.builtin.include_tasks:
    file: registry_down.yml
    apply:
      tags: [images, stack]
  when: __cluster.registry_down | length > 0
  tags: [images, stack]

- name: Log in at the registry
  ansible.builtin.import_role:
    name: monsterstack.swarm.registry
    tasks_from: login.yml
  when: __inputs.unknown | length > 0

- name: Resolve the images
  ansible.builtin.import_role:
    name: monsterstack.swarm.images
    tasks_from: resolve.yml
  vars:
    images_logins: "{{ __registries_tried }}"
