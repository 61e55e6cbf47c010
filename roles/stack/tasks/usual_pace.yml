---
# Only the settings of later updates change: no task is touched.
- name: Update settings | Deploy the stack's own update settings
  ansible.builtin.import_tasks: hand_over.yml
  vars:
    __stack_what: Restore the usual update settings
    __stack_text: "{{ stack_plan.lasting }}"

- name: Update settings | Complete the release
  monsterstack.swarm._release_finish:
    after: usual_pace
  register: stack_record
