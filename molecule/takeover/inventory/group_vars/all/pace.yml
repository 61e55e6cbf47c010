---
# MonsterStack on one worker. The monitor is longer than interval x retries + timeout + the grace period for stopping.
monsterstack_settings:
  rollout: {delay: 2s, monitor: 40s}
  drain_seconds: 10  # a busy node learns late that a task is stopping, and sends it requests until then
  health: {interval: 10s, timeout: 10s, retries: 1}  # each check costs these machines 0.4 s of a processor
  frontend: {replicas: 2, memory: {limit: 128M, reservation: 64M}, cpus: {limit: "0.50", reservation: "0.10"}}
  imagebackend: {replicas: 1}
probe_rate: 5
