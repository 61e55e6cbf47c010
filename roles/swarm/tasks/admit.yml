---
# Called by name, for the nodes that have refused clients since their join.
- name: Admit | Wait until the node's proxy serves the routes
  monsterstack.swarm._new_proxy_wait:
    call: wait
    arguments:
      hostname: "{{ swarm_host_info.hostname }}"
  delegate_to: "{{ swarm_plan.primary }}"
  when: not (swarm_force | bool or ansible_check_mode)

- name: Admit | Open the ports 80 and 443 to clients
  monsterstack.swarm._ports:
    call: admit_clients
