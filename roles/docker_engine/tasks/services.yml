---
# First, so that a run that is interrupted leaves a stopped service, which the next run notices. The timeouts stay meanwhile.
- name: Services | Stop the idle timeout service
  ansible.builtin.systemd_service:
    name: "{{ __docker_engine_plan.idle.unit | basename }}"
    state: stopped
    enabled: "{{ __docker_engine_plan.idle.files | length > 0 }}"
  when: __docker_engine_plan.idle.work and __docker_engine_plan.idle.unit in docker_engine_host.files

- name: Services | Install and start the host's services
  monsterstack.swarm._files:
    call: write
    arguments:
      files: "{{ __docker_engine_plan.services.files }}"
      commands: "{{ __docker_engine_plan.services.commands }}"
  # Only the idle timeout has a setting to show.
  diff: "{{ ansible_diff_mode and __docker_engine_plan.parts | select('in', ['workarounds', 'metrics', 'updates']) | length == 0 }}"
  vars:
    ansible_no_target_syslog: true  # the journal would get the whole programs
  when: __docker_engine_plan.services.files | length > 0

- name: Services | Remove the idle timeout service
  ansible.builtin.include_tasks: idle_remove.yml
  when: __docker_engine_plan.idle.work and __docker_engine_plan.idle.files | length == 0
