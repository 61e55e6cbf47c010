---
- name: Plan | Look for what an archive's volume would meet
  monsterstack.swarm.node_archive:
    state: found
    volumes: "{{ archive_opened.volumes }}"
  register: __archive_found
  become: true
  when: archive_host_info.engine.running

- name: Plan | Refuse what would overwrite something, and say what is going to happen
  monsterstack.swarm.backup_plan:
    archives: "{{ archive_opened.archives }}"
    looked_variable: __archive_found
    without: "{{ archive_without }}"
    aside: "{{ archive_aside }}"
  register: archive_plan
  run_once: true
