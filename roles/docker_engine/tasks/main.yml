---
# Only where host_info saw something to be wrong is anything entered: a host that is right costs one skipped task.
- name: Install, configure, set the kernel, guard the host
  ansible.builtin.include_tasks: parts.yml
  when: docker_engine_needs.work
