---
# First, so that a run that is interrupted leaves a stopped service, which the next run notices. The timeouts stay meanwhile.
- name: Idle connections | Stop the idle timeout service
  ansible.builtin.systemd_service:
    name: "{{ __docker_engine_plan.idle.unit | basename }}"
    state: stopped
    enabled: "{{ __docker_engine_plan.idle.files | length > 0 }}"
  when: __docker_engine_plan.idle.unit in docker_engine_host.files

- name: Idle connections | Install the service
  when: __docker_engine_plan.idle.files | length > 0
  block:
    - name: Idle connections | Install the idle timeout service
      ansible.builtin.copy:
        content: "{{ __docker_engine_plan.idle.files[item] }}"
        dest: "{{ item }}"
        mode: "0644"
      loop: "{{ __docker_engine_plan.idle.files | list }}"

    - name: Idle connections | Start and enable the idle timeout service
      ansible.builtin.systemd_service:
        name: "{{ __docker_engine_plan.idle.unit | basename }}"
        state: started
        enabled: true
        daemon_reload: true
      # In check mode a unit that would be written is not there yet.
      when: __docker_engine_plan.idle.unit in docker_engine_host.files or not ansible_check_mode

- name: Idle connections | Remove the service
  when: __docker_engine_plan.idle.files | length == 0
  block:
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
