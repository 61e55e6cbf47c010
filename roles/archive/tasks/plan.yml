---
- name: Plan | Inspect the existing volumes
  monsterstack.swarm.node_archive:
    state: found
    volumes: "{{ archive_opened.volumes }}"
  register: __archive_found
  become: true
  when: archive_host_info.engine.running

- name: Plan | Plan the restore
  monsterstack.swarm.backup_plan:
    archives: "{{ archive_opened.archives }}"
    looked_variable: __archive_found
    without: "{{ archive_without }}"
    aside: "{{ archive_aside }}"
  register: archive_plan
  run_once: true
