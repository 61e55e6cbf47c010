---
# A dry run cannot ask apt: on a new machine its lists are empty, and it would not fetch them.
- name: Install | Say what would be installed
  monsterstack.swarm.say:
    lines: "{{ __docker_engine_plan.packages | join(' ') }}"
  changed_when: true
  when: ansible_check_mode and __docker_engine_plan.packages | length > 0

- name: Install | Packages of the distribution
  ansible.builtin.apt:
    name: "{{ __docker_engine_plan.packages }}"
    state: present
    update_cache: true
    install_recommends: false
  when: __docker_engine_plan.packages | length > 0 and not ansible_check_mode

- name: Install | Start the engine and keep it started
  ansible.builtin.systemd_service:
    name: docker.service
    state: started
    enabled: true
  # In check mode the unit of an engine that would be installed is not there yet.
  when: docker_engine_host.engine.installed or not ansible_check_mode
