---
# No module sets a timeout of IPVS.
- name: Idle connections | Restore the kernel's timeout
  ansible.builtin.command:
    argv: "{{ __docker_engine_plan.idle.reset }}"
  changed_when: true
  when: __docker_engine_plan.idle.program in docker_engine_host.files

- name: Idle connections | Remove the idle timeout service
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - "{{ __docker_engine_plan.idle.unit }}"
    - "{{ __docker_engine_plan.idle.program }}"
