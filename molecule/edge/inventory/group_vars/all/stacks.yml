---
stacks: [monsterstack, edge]
virtual_address: "{{ lab_subnet | replace('.0/', '.100/') }}"
# A faster pace than the stack's own, since many tasks are moved here. The rule stays:
# the monitor is longer than interval x retries + timeout + the grace period for stopping.
monsterstack_settings:
  answer_within: 1s  # the tests of a node's loss limit how late a response may be
  rollout: {delay: 3s, monitor: 36s}
  health: {interval: 15s, timeout: 10s, retries: 1}  # each look costs these machines 0.4 s of a processor
  frontend: {memory: {limit: 128M, reservation: 64M}, cpus: {limit: "0.50", reservation: "0.10"}}
