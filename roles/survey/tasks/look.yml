---
# Also called by name, by whoever has changed a host: later plays read what is there now.
- name: Look at each host once
  monsterstack.swarm.host_info:
    services: "{{ survey_services }}"
    releases: "{{ __survey_releases }}"
    # A new server's name, users and packages are still changing.
    cloud_init_within: "{{ 900 if survey_join else 0 }}"
  register: survey_host
