---
- name: Leftover jobs | Remove the ended jobs of an interrupted release
  monsterstack.swarm._stack_obstacles:
    call: remove_job
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      service: "{{ item }}"
  loop: "{{ stack_plan.work.finish.unrecorded_jobs }}"

- name: Leftover jobs | Complete the release
  monsterstack.swarm._release_finish:
    after: leftover_jobs
  register: stack_record
