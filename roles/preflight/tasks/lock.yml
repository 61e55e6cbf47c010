---
# Before the first change. A run that ends anywhere gives the lock back by itself.
- name: Lock the cluster
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: taken
    wait: "{{ __lock_wait }}"
  delegate_to: "{{ preflight_plan.primary }}"
  run_once: true  # so it ends the run for all where it fails: without the lock nobody goes on
  register: __preflight_locked

# Included, because a skipped task would overwrite what was registered before.
- name: Plan again if another run has worked meanwhile
  ansible.builtin.include_tasks:
    file: again.yml
    apply:
      tags: [always]
  when: __preflight_locked.others_worked | default(false)
  tags: [always]

# Only now: what others have done meanwhile takes no node out of work.
- name: Group the hosts with work
  ansible.builtin.add_host:
    name: "{{ item.key }}"
    groups: "{{ item.value }}"
  loop: "{{ __preflight_result.locked_groups | dict2items }}"
  changed_when: false
