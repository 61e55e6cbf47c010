---
# The machines share this computer's processors. While all tasks start, a busy node misses Swarm's default
# deadline of 15 s: it is marked as down, and its tasks are stopped, the registry among them.
swarm_heartbeat_period: 20
# On a busy computer a first release takes longer than the usual deadline of 300 s.
stack_timeout: 900
