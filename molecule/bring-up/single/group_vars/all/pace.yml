---
monsterstack_settings:
  # The lab's machines have one processor: three tasks at the usual reservation fill it alone.
  frontend: {cpus: {limit: "0.50", reservation: "0.10"}}
  rollout: {delay: 1s, monitor: 40s}
  drain_seconds: 10  # a busy node learns late that a task is stopping
  health: {interval: 10s, timeout: 10s, retries: 1}  # each check costs it 0.4 s
probe_rate: 5
