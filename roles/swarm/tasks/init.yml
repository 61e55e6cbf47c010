---
- name: Init | Create the swarm on the first manager
  when: inventory_hostname == swarm_plan.init
  block:
    # Docker's client: docker_swarm takes a data port only with a newer SDK than Debian 12 and Ubuntu 24.04 have.
    - name: Init | Initialize the swarm
      ansible.builtin.command:
        argv:
          - docker
          - swarm
          - init
          - --advertise-addr={{ swarm_advertise_address }}
          - --data-path-port={{ swarm_data_path_port }}
          - --default-addr-pool={{ swarm_address_pool | join(',') }}
          - --default-addr-pool-mask-length={{ swarm_subnet_size }}
          - --autolock={{ swarm_autolock | bool | lower }}
      changed_when: true
      register: __swarm_init
      no_log: true  # it prints a join token
  rescue:
    - name: Init | Report the failure
      monsterstack.swarm.say:
        refuse: true
        lines: "{{ inventory_hostname }} cannot make a Swarm: {{ __swarm_init.stderr | default(__swarm_init.msg, true) }}"
