---
# With a misspelt node_turn_do the node would be drained for nothing.
- name: Validate the inputs
  monsterstack.swarm._controller:
    call: role_inputs.check
    arguments:
      role: node_turn

- name: Reject an unknown kind of maintenance
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      node_turn_do: {{ node_turn_do }} is not an action of the role node_turn. Give one of {{ __node_turn_kinds | join(', ') }},
      or the path of a file of tasks.
  vars:
    __node_turn_kinds: "{{ query('ansible.builtin.fileglob', role_path ~ '/tasks/do/*.yml') | map('basename') | map('splitext') | map('first') | sort }}"
  when: "'/' not in node_turn_do and node_turn_do not in __node_turn_kinds"

# Ansible ends the run at a file that it cannot parse, past every rescue: after the drain the node
# would stay drained. The tag leaves the tasks out, because delegate_to is evaluated before a
# condition. The condition holds back those that are tagged always.
- name: Parse a file of tasks without running it
  ansible.builtin.include_tasks:
    file: "{{ node_turn_do }}"
    apply:
      tags: [never]
      when: false
  when: "'/' in node_turn_do"

# Taken already by the run: from now on renewed through a node that stays on.
- name: Lock the cluster
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: taken
  delegate_to: "{{ node_turn_through }}"

- name: Work on this node
  block:
    # Included, because Ansible reads what is imported also in a run of site.yml that drains no node.
    - name: Probe the other nodes meanwhile
      ansible.builtin.include_role:
        name: monsterstack.swarm.guard
      vars:
        guard_probe: "{{ node_turn_probe }}"
        guard_probe_through: "{{ node_turn_probe_through }}"
        guard_report: false
        guard_refusal: "{{ inventory_hostname ~ ': %s requests failed meanwhile (fail_on_loss).' if node_turn_fail_on_loss else '' }}"
        guard_work: {name: monsterstack.swarm.node_turn, tasks_from: turn.yml}
  always:
    - name: Record the drain time and lost requests
      ansible.builtin.set_fact:
        node_turn_cost: "{{ inventory_hostname }}: {% if ansible_check_mode %}a dry run did nothing{% else
          %}drained after {{ (__node_turn_drained.seconds | default(0)) }} s,
          {{ (__node_turn_restored | default({})).availability | default('not back') }}{{ '' if guard_probed.report is not defined
          else ', through the other nodes ' ~ guard_probed.report.failed ~ ' of ' ~ guard_probed.report.requests
          ~ ' requests failed, longest gap ' ~ guard_probed.report.longest_gap ~ ' s' }}{% endif %}"
