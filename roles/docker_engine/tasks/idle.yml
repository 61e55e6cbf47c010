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
      monsterstack.swarm._text_files:
        files: "{{ __docker_engine_plan.idle.files }}"

    - name: Idle connections | Start and enable the idle timeout service
      ansible.builtin.systemd_service:
        name: "{{ __docker_engine_plan.idle.unit | basename }}"
        state: started
        enabled: true
        daemon_reload: true
      # In check mode a unit that would be written is not there yet.
      when: __docker_engine_plan.idle.unit in docker_engine_host.files or not ansible_check_mode

- name: Idle connections | Remove the service
  ansible.builtin.include_tasks: idle_remove.yml
  when: __docker_engine_plan.idle.files | length == 0
