---
# An entry point for site.yml: a new node or label changes which images the nodes keep on standby.
- name: Read the releases again after changes to the nodes
  monsterstack.swarm._host_info:
    services: true
    releases: "{{ preflight_host.releases | list }}"
  register: preflight_changed_nodes

# The summary of an unchanged stack would show the tasks that preflight saw. A database may copy for hours, so this never fails.
- name: Count the replicas after changes to the nodes
  monsterstack.swarm.stack_verdict:
    stack: "{{ item }}"
    timeout: 30
    fail: false
  loop: "{{ preflight_host.releases | list }}"
  when:
    - preflight_host.releases[item].standing | default(none) is truthy
    - preflight_host.releases[item].standing != preflight_changed_nodes.releases[item].standing | default(none)
  register: __preflight_replicas
  no_log: true  # the stack's secrets are unknown here, and a failed task's log may have them
