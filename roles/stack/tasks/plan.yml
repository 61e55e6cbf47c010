---
# Nothing changes here: what is wrong is refused before the first secret is stored.

# Once for all later tasks: each naming reads every value, from a file or from a password manager.
- name: Plan | Name the secrets
  ansible.builtin.set_fact:
    __stack_secrets_planned: "{{ __stack_secret_names }}"

- name: Plan | The recorded release
  monsterstack.swarm.stack_release:
    stack: "{{ stack_name }}"
    state: read
    release: "{{ stack_recorded }}"
    secret_names: "{{ __stack_secrets_planned }}"
    replicas: "{{ __stack_replicas }}"
  register: __stack_recorded
  when: stack_recorded | int > 0

- name: Plan | Compare it with what runs
  ansible.builtin.import_tasks: compare.yml

# After a rollback a stack file still names the images that were bad.
- name: Plan | Refuse other images where nobody asked for them
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      {{ __stack_other_images | join(', ') }}: what runs is not the image that the stack's files or its last release name, and this run
      is about no image. Write the one that is to run into the files (after a rollback they still name the bad one), then run site.yml.
  when: stack_keep_images and not stack_force and __stack_other_images | length > 0

- name: Plan | Refuse a canary that nobody would see
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      canary: nothing that this release changes has more than one task to update, so there is no first one to watch.
      Leave canary=true out.
  when: stack_canary | length > 0 and stack_plan.deploy_needed and stack_plan.pace is none

# The version is all that an answer says of the task that gave it.
- name: Plan | Refuse a canary that cannot be told from the tasks that run
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      canary: {{ stack_release_tag }} runs already, so the new tasks would answer with the version that the old ones answer
      with, and nobody could tell the canary from them. Give the release a tag of its own (-e tag=…), or leave canary=true out.
  when:
    - stack_canary | length > 0 and stack_plan.deploy_needed
    - (stack_running.current | default({}, true)).tag | default('') == stack_release_tag

- name: Plan | Look at it as a whole, and show it
  ansible.builtin.include_tasks: lint.yml
  when: stack_plan.deploy_needed or stack_lint

- name: Plan | Reject what Swarm cannot update in place
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ stack_plan.rejections }}"
  when: stack_plan.rejections | default([]) | length > 0
