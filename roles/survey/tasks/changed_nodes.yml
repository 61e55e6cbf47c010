---
# An entry point for site.yml: a new node or label changes which images the nodes keep on standby.
- name: Read the releases again after changes to the nodes
  monsterstack.swarm.host_info:
    services: true
    releases: "{{ survey_host.releases | list }}"
  register: survey_changed_nodes
