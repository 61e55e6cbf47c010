---
- name: Leftover jobs | Remove those of an interrupted release, once they have ended
  monsterstack.swarm.job_absent:
    stack: "{{ stack_plan.work.stack }}"
    service: "{{ item }}"
  loop: "{{ stack_plan.work.unrecorded_jobs }}"

- name: Leftover jobs | Finish
  ansible.builtin.import_tasks: finish.yml
  vars:
    __stack_after: leftover_jobs
