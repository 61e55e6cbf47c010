---
# Also called by name, by whoever has changed a host: later plays read what is there now.
- name: Gather facts
  monsterstack.swarm._host_info:
    services: "{{ preflight_services }}"
    # A release resolves its configuration, and site.yml evaluates these stacks, before anything is locked.
    releases: "{{ (preflight_inputs.stacks | default({}) | list if preflight_release or preflight_lock == 'changes' else [])
      + ([images_from] if images_from is defined else []) }}"
    # A new server's name, users and packages are still changing.
    cloud_init_within: "{{ 900 if preflight_join else 0 }}"
    scan_within: 60
    # A release scans only the tasks of its stack, unless it may drain nodes.
    scan_stacks: "{{ preflight_inputs.stacks | default({}) | list if preflight_short or (preflight_release and not preflight_lock) else [] }}"
    for_release: "{{ preflight_short }}"
  vars:
    __skip_unreachable: "{{ preflight_skip_unreachable | bool }}"
  register: preflight_host
