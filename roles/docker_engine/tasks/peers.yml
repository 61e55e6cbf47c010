---
- name: Peers | Print what would be opened and closed
  monsterstack.swarm.say:
    lines: "{{ __docker_engine_plan.peer_commands | map('join', ' ') | map('regex_replace', '^', inventory_hostname ~ ': ') }}"
  changed_when: true
  when: ansible_check_mode

# The plan has compared the rules. One shell for all of them: a task for each would cost seconds per node.
- name: Peers | Open Swarm's ports in ufw or firewalld
  ansible.builtin.command:
    argv: [sh, -e]
    stdin: |
      {% for command in __docker_engine_plan.peer_commands %}
      {{ command | map('quote') | join(' ') }} </dev/null
      {% endfor %}
  changed_when: true
  when: not ansible_check_mode
