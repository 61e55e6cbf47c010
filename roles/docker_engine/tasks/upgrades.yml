---
# Called by name, for a playbook that upgrades the engines of a running cluster in an order of its own. Every version is
# chosen and downloaded here, before the first node is drained.
- name: Upgrades | Gather the host's facts where the caller has not
  when: docker_engine_host is not defined
  block:
    - name: Upgrades | Gather facts
      monsterstack.swarm._host_info:
      register: __docker_engine_seen

    - name: Upgrades | Store the facts for upgrade.yml
      ansible.builtin.set_fact:
        docker_engine_host: "{{ __docker_engine_seen }}"

- name: Upgrades | Reject bad inputs
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ __docker_engine_plan.upgrade.refusals }}"
  when: __docker_engine_plan.upgrade.refusals | length > 0

- name: Upgrades | Print that an engine is left alone
  monsterstack.swarm.say:
    lines: "{{ inventory_hostname }}: its engine is not installed or upgraded from here (docker_engine_source, or its packages)."
  when: __docker_engine_plan.upgrade.source == 'present'

# A dry run adds no repository, so it cannot list the versions.
- name: Upgrades | Print that the source would change
  when: ansible_check_mode and __docker_engine_plan.upgrade.remove | length > 0
  block:
    - name: Upgrades | Name the new source
      monsterstack.swarm.say:
        lines: "{{ inventory_hostname }}: its engine would be replaced by {{ __docker_engine_plan.upgrade.engine[0] }}."

    - name: Upgrades | Group the nodes whose source would change
      ansible.builtin.group_by:
        key: "{{ docker_engine_changes_group }}"
      changed_when: false

- name: Upgrades | Check for newer packages
  when: __docker_engine_plan.upgrade.source != 'present' and not (ansible_check_mode and __docker_engine_plan.upgrade.remove | length > 0)
  vars:
    __docker_engine_wanted: "{{ __docker_engine_plan.upgrade }}"
    __docker_engine_names: "{{ __docker_engine_wanted.engine }}"
    __docker_engine_list: "{{ __docker_engine_release.packages + __docker_engine_wanted.others }}"
  block:
    - name: Upgrades | Choose the version
      ansible.builtin.import_tasks: choose.yml

    - name: Upgrades | Compare the version with the installed one
      ansible.builtin.include_tasks: "{{ __docker_engine_manager }}/compare.yml"
      when: not __docker_engine_release.older

    - name: Upgrades | Print the planned upgrade
      monsterstack.swarm.say:
        lines: >-
          {{ inventory_hostname }}: Docker Engine {{ docker_engine_host.engine.version }}
          {{ 'stays: ' ~ __docker_engine_release.version ~ ' would be a downgrade' if __docker_engine_release.older
          else '-> ' ~ __docker_engine_release.version if __docker_engine_newer else 'is up to date' }}.

    - name: Upgrades | Group the nodes that have newer packages
      ansible.builtin.group_by:
        key: "{{ docker_engine_changes_group }}"
      changed_when: false
      when: __docker_engine_newer | default(false)
