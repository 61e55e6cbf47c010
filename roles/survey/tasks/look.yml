---
# Also called by name, by whoever has changed a host: later plays read what is there now.
- name: Look at each host once
  monsterstack.swarm.host_info:
    services: "{{ survey_services }}"
    releases: "{{ __survey_releases }}"
  register: survey_host
