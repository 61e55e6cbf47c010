---
# Called by name, on a locked manager.
- name: Unlock | Reject without the key
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      {{ inventory_hostname }} is locked, and its key is not in {{ swarm_unlock_key_file }} on this computer.
      Put it there, or name its place in swarm_unlock_key_file, or give the key as swarm_unlock_key,
      from a vault. 'docker swarm unlock-key' on a manager that is not locked shows it.
  when: swarm_unlock_key_file is not file and swarm_unlock_key | length == 0

- name: Unlock | Unlock the manager
  monsterstack.swarm._swarm_unlock:
    call: unlock
    arguments:
      keys: "{{ __swarm_unlock_keys }}"
  register: __swarm_unlocked

# Seen after a quarter to a half of all unlocks: the engine becomes active, lists its nodes, and never
# opens the swarm's network. No task starts on it, and no port answers. One at a time, because each
# restart takes a manager away.
- name: Unlock | Restart the engines whose gossip port is closed
  ansible.builtin.include_tasks: reopen.yml
  loop: "{{ ansible_play_hosts }}"
  loop_control:
    loop_var: __swarm_reopened
  when:
    - __swarm_reopened == inventory_hostname
    - __swarm_unlocked.state == 'active' and not __swarm_unlocked.gossip | default(true)
