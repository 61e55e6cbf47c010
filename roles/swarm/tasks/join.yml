---
# Through the plan's primary: any manager that answers, not the first of the inventory. Asked, not set:
# docker_swarm with state=present would post what it is given as the swarm's whole settings.
- name: Join | Read the join tokens
  community.docker.docker_swarm_info:
  delegate_to: "{{ swarm_plan.primary }}"
  run_once: true
  register: __swarm_tokens
  no_log: true  # the answer holds the tokens; docker_swarm hides them itself where it takes one

- name: Join | Mark the node for a network test
  monsterstack.swarm._files:
    call: write
    arguments:
      files: "{{ {__swarm_unchecked_file: ''} }}"
  when: inventory_hostname in __swarm_joining and swarm_host_info | length > 0

# A recovery, or a run with this role's tag alone, has not told the hosts of each other.
- name: Join | Let the nodes reach each other's ports
  monsterstack.swarm._ports:
    call: admit_nodes
    arguments:
      sources: "{{ swarm_node_addresses.values() | list }}"
  when: swarm_node_addresses | length > 0

# Docker itself would try for a minute, and then report a timeout without the port.
- name: Join | Test the connection to the manager
  ansible.builtin.wait_for:
    host: "{{ (__swarm_manager | urlsplit).hostname }}"
    port: "{{ (__swarm_manager | urlsplit).port }}"
    timeout: 20
    msg: >-
      {{ inventory_hostname }} does not reach {{ swarm_plan.primary_address }} by TCP, so it cannot join. Open 2377/tcp, 7946/tcp,
      7946/udp, {{ swarm_data_path_port }}/udp and ESP between all nodes, in your provider's firewall too (docs/install.md).
  vars:
    __swarm_manager: tcp://{{ swarm_plan.primary_address }}
  when: inventory_hostname in __swarm_joining

# Swarm starts the edge's proxy at once. admit.yml opens the ports again.
- name: Join | Refuse clients until the proxy can serve them
  monsterstack.swarm._ports:
    call: refuse_clients
    arguments:
      nodes: "{{ swarm_edge_only_from }}"
  when: inventory_hostname in __swarm_joining and swarm_edge_only_from | length > 0

- name: Join | Join the managers
  community.docker.docker_swarm:
    state: join
    advertise_addr: "{{ swarm_advertise_address }}"
    join_token: "{{ __swarm_tokens.swarm_facts.JoinTokens.Manager }}"
    remote_addrs: ["{{ swarm_plan.primary_address }}"]
  when: inventory_hostname in swarm_plan.join_managers
  throttle: 1  # one manager at a time: each changes the quorum

- name: Join | Join the workers
  community.docker.docker_swarm:
    state: join
    advertise_addr: "{{ swarm_advertise_address }}"
    join_token: "{{ __swarm_tokens.swarm_facts.JoinTokens.Worker }}"
    remote_addrs: ["{{ swarm_plan.primary_address }}"]
  when: inventory_hostname in swarm_plan.join_workers
