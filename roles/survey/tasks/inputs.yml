---
# In the survey, and again by whoever has taken the stack's lock: what runs may have changed meanwhile.
- name: Take together what this run means by the stack
  monsterstack.swarm.stack_inputs:
    stacks: "{{ __inputs_stacks }}"
    asked: "{{ __inputs_asked }}"
    running: "{{ __inputs_running }}"
  register: survey_inputs
