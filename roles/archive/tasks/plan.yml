---
- name: Plan | Inspect the existing volumes
  monsterstack.swarm._node_archive:
    call: find
    arguments:
      volumes: "{{ archive_opened.volumes }}"
  register: __archive_found
  become: true
  when: archive_host_info.engine.running

- name: Plan | Plan the restore
  monsterstack.swarm._controller:
    call: archive_plan.restore
    arguments:
      archives: "{{ archive_opened.archives }}"
      looked_variable: __archive_found
      without: "{{ archive_without }}"
      aside: "{{ archive_aside }}"
  register: archive_plan
  # A dry run skips the tasks that carry out the plan.
  changed_when: ansible_check_mode and (archive_plan.steps | default([]) | length > 0 or archive_plan.force | default(false))
  run_once: true
