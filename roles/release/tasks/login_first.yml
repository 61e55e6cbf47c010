---
- name: Do without the registry while its node is down
  ansible.builtin.include_tasks: registry_down.yml
  when: __cluster.registry_down | length > 0

# So that this manager can push, and every node can pull.
- name: Log in at the registry
  ansible.builtin.import_role:
    name: monsterstack.swarm.registry
    tasks_from: login.yml
  when: __inputs.needs_login

# Without auto_pull, the digests of the base images are part of an automatic tag.
- name: Resolve new base images
  ansible.builtin.include_tasks: bases.yml
  when: __inputs.unknown_bases is defined

- name: Resolve and build the images
  ansible.builtin.import_role:
    name: monsterstack.swarm.images
    rolespec_validate: false  # preflight has validated the inputs
  when: __inputs.unknown | length > 0 and not release_recorded
