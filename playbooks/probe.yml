---
# ansible-playbook playbooks/probe.yml -e duration=60: asks for the page through every node, says what was lost.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: probe

- name: Find out whether the controller reaches every port
  hosts: localhost
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Connect to each node once
      monsterstack.swarm._availability_probe:
        state: scanned
        probe: "{{ __probe }}"
      register: __scanned
      when: __run.asked_from == 'controller'

# A manager also tells a filtered port from a service that is down.
# Every node, since nobody else may know the address by which the others reach it.
- name: Gather facts if a manager sends the requests
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Find the hosts that respond
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: look.yml
      vars:
        preflight_services: "{{ inventory_hostname in __managers }}"  # for ports in mode host
      when: __run.asked_from == 'host' or hostvars.localhost.__scanned.closed | default([]) | length > 0

    - name: Continue with the hosts that respond
      ansible.builtin.meta: clear_host_errors

- name: Probe the endpoint through every node
  hosts: "{{ __asking }}"
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    # The first manager in a running swarm, if the nodes were examined above. Otherwise the controller.
    __asking: "{{ __managers | map('extract', hostvars) | selectattr('preflight_host.swarm.state', 'defined')
      | selectattr('preflight_host.swarm.state', 'equalto', 'active') | map(attribute='inventory_hostname') | first | default('localhost') }}"
  tasks:
    - name: Send requests until the time is over
      monsterstack.swarm._availability_probe:
        state: completed
        probe: "{{ __probe | combine({'duration': duration | default(60) | float}) }}"
        fail_on_loss: "{{ __run.fail_on_loss }}"
