---
# Only the settings of later updates change: no task is touched.
- name: Update settings | Deploy the stack's own update settings
  ansible.builtin.import_tasks: hand_over.yml
  vars:
    __stack_what: Restore the usual update settings
    __stack_text: "{{ stack_plan.lasting }}"

- name: Update settings | Finish
  ansible.builtin.import_tasks: finish.yml
  vars:
    __stack_after: usual_pace
