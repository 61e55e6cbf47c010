---
# Called for one manager at a time, after unlock.yml gave it its key.
- name: Reopen | Restart the engine until it opens the gossip port
  monsterstack.swarm._swarm_unlock:
    call: unlock
    arguments:
      keys: "{{ __swarm_unlock_keys }}"
      restarts: 8
  register: __swarm_unlocked

- name: Reopen | Report the failure
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      The engine of {{ inventory_hostname }} is unlocked and active, and does not open the swarm's network
      (7946/tcp), also after it was started again several times. 'journalctl -u docker' on {{ inventory_hostname }} shows why.
  when: not __swarm_unlocked.gossip | default(true)
