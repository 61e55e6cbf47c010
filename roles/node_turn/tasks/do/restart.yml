---
- name: Restart the engine
  monsterstack.swarm._engine:
    call: restart
