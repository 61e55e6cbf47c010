---
- name: Refuse settings with which the engine could be in no swarm, or would lose its data
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ __docker_engine_daemon_json | monsterstack.swarm.engine_refusals(info=docker_engine_host, host=inventory_hostname) }}"
  when:
    - __docker_engine_settings_differ
    - not __docker_engine_kept
