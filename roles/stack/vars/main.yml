---
# While the managers elect a leader: further attempts, and the seconds between two of them.
__stack_retries: 6
__stack_pause: 5

# A release that is bad already needs no more waiting, and no smoke test.
__stack_aborted: "{{ __stack_deployed is failed or __stack_watched.verdict | default('good') != 'good' }}"

# For backup.yml.
__stack_without_backup: >-
  No job has run, and no service was changed. To release without a backup, run:
  ansible-playbook rolling_update.yml -e stack={{ stack_plan.work.stack }} -e backup=false

# For move.yml: its plan, and the one or two nodes that copy, the sender first.
__stack_move: "{{ __stack_move_plan.move }}"
__stack_move_nodes: "{{ [__stack_move.sender, __stack_move.receiver] | select | unique }}"
__stack_move_network: monsterstack-move

# The Move of module_utils/release/database_move.py, if the release has one.
__stack_database: "{{ stack_plan.work.prepare.move }}"
