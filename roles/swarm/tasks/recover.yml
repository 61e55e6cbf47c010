---
# Called by name, on the one manager that survived.
- name: Recover | Force a new cluster from this manager's state
  when: not ansible_check_mode
  vars:
    __swarm_force:
      - docker
      - swarm
      - init
      - --force-new-cluster
      - --advertise-addr={{ swarm_advertise_address }}
      - --data-path-port={{ swarm_data_path_port }}
  block:
    - name: Recover | Force a new cluster from this manager's state
      # Docker's client, as in init.yml. The cluster keeps its id, services, secrets and networks. Without --autolock: it
      # fails otherwise (moby/moby#36852), and the inventory's wish is applied later.
      ansible.builtin.command:
        argv: "{{ __swarm_force }}"
      timeout: 150
      changed_when: true
      register: __swarm_recovered
      failed_when: __swarm_recovered.rc | default(0) != 0 and 'context deadline exceeded' not in __swarm_recovered.stderr
      no_log: true  # it prints a join token

    # Docker gives up if the node needs over 15 s to stop, as when many tasks are starting.
    # It then no longer takes the node for a manager.
    - name: Recover | Force the cluster again, after an engine restart
      monsterstack.swarm._engine:
        call: restart
        arguments:
          outside_swarm: "{{ ['timeout', '150'] + __swarm_force }}"
      register: __swarm_recovered
      when: __swarm_recovered.rc | default(0) != 0
  rescue:
    - name: Recover | Report the failure
      monsterstack.swarm.say:
        refuse: true
        lines: "{{ inventory_hostname }} cannot make a cluster of its own: {{ __swarm_recovered.stderr | default(__swarm_recovered.msg, true) }}"

- name: Recover | Wait until the manager is the leader
  monsterstack.swarm._host_info:
  register: __swarm_leads
  until: __swarm_leads.swarm.nodes | selectattr('leader') | map(attribute='id') | list == [__swarm_leads.swarm.node_id]
  retries: 30
  delay: 2
  when: not ansible_check_mode

# Seen: after --force-new-cluster in a running engine its gossip (7946) is closed, or is open and lacks
# this node's own end of the routing mesh: the others drop its packets until the engine starts again.
- name: Recover | Restart the engine
  monsterstack.swarm._engine:
    call: restart
  when: not ansible_check_mode

- name: Recover | Wait until the manager is the leader again
  monsterstack.swarm._host_info:
  register: __swarm_leads
  until: __swarm_leads.swarm.nodes | default([]) | selectattr('leader') | map(attribute='id') | list == [__swarm_leads.swarm.node_id]
  retries: 30
  delay: 2
  when: not ansible_check_mode

# Their owners could renew nothing without a quorum. After a restore that of the backup itself is one of them.
- name: Recover | Release the old cluster's locks
  monsterstack.swarm._stack_lock:
    state: freed
    force: true
  when: not ansible_check_mode

# The module node_archive writes this file with the state. While it exists, a repeated restore runs these tasks again.
- name: Recover | Mark a restored state as recovered
  ansible.builtin.file:
    path: "{{ __swarm_leads.engine.data_root }}/swarm/.monsterstack-swarm-unpacking"
    state: absent
  when: not ansible_check_mode
