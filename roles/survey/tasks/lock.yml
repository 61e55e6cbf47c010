---
# Before the first change: in the survey, and by name where only a later play knows that something changes.
# A run that ends anywhere gives the lock back by itself.
- name: Lock the cluster
  monsterstack.swarm.stack_lock:
    scope: cluster
    state: taken
    wait: "{{ __lock_wait }}"
  delegate_to: "{{ survey_plan.primary | default(inventory_hostname, true) }}"
  run_once: true  # so it ends the run for all where it fails: without the lock nobody goes on
  register: __cluster_locked
  when: survey_plan.exists
  tags: [always]

# Included, because a skipped task would overwrite what was registered by the survey.
- name: Look again at what others changed meanwhile
  ansible.builtin.include_tasks:
    file: again.yml
    apply:
      tags: [always]
  when: (__cluster_locked | default({})).others_worked | default(false)
  tags: [always]
