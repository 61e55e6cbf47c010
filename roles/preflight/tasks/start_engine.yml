---
# For hosts whose engine is installed and does not run. The state of the others changes with it: a
# quorum may be back.
- name: Start the engine
  monsterstack.swarm._engine:
    call: wake
  register: __engine_start
