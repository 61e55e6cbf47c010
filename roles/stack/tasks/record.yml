---
# Only the settings of later updates change: no task is touched.
- name: Record | The usual pace again
  ansible.builtin.include_tasks: hand_over.yml
  vars:
    __stack_text: "{{ stack_plan.lasting }}"
  when: __stack_has_pace and __stack_good

- name: Record | Nobody is to take that file for the stack's own
  ansible.builtin.file:
    path: "{{ __stack_handed_file }}"
    state: absent
  when: __stack_hands_other

- name: Record | Write the release down
  monsterstack.swarm.stack_release:
    stack: "{{ stack_name }}"
    state: recorded
    compose: "{{ stack_plan.compose }}"
    tag: "{{ stack_release_tag }}"
    tag_from: "{{ stack_tag_from }}"
    given_sha256: "{{ stack_plan.given_sha256 }}"
    verdict: "{{ __stack_verdict }}"
    who: "{{ stack_who }}"
    secrets: "{{ __stack_secrets_wanted }}"
    scale: "{{ stack_scale }}"
    keep: "{{ stack_releases_kept }}"
  register: stack_record
  until: stack_record is success or stack_record.msg | default('') is not search(__stack_passes)
  retries: "{{ __stack_tries }}"
  delay: "{{ __stack_pause }}"
