---
# Only where host_info saw something to be wrong is anything entered: a host that is right costs one skipped task.
- name: Set up Docker Engine and its host
  ansible.builtin.include_tasks: parts.yml
  when: docker_engine_needs.work
