---
# ansible-playbook playbooks/doctor.yml [-e report=FILE]: what is wrong, where, and what to do. Changes nothing.
# No survey before it: that one refuses what this one is to name.
- name: Read the command line
  ansible.builtin.import_playbook: command_line.yml

- name: Look at every node
  hosts: managers:workers
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __addresses: "{{ hostvars | monsterstack.swarm.node_addresses(__nodes) }}"
    __rounds: "{{ (__addresses | length / ansible_forks | int) | round(0, 'ceil') | int }}"
    __seconds: "{{ 10 + __addresses | length + (0 if __rounds | int == 1 else 4 * __rounds | int) }}"
  tasks:
    - name: Look at each host once
      monsterstack.swarm.host_info:
      register: survey_host

    - name: Ask every manager for the Swarm
      monsterstack.swarm.swarm_info:
      register: __swarm_status
      # Whom host_info found silent would only be waited for again.
      when: inventory_hostname in __managers and survey_host.engine.running

    - name: Try the inventory's logins at registries
      monsterstack.swarm.registry_login_info:
        logins: "{{ __registries_tried }}"
      register: __registry_logins
      when: inventory_hostname in __managers and survey_host.engine.running and __registries_tried | length > 0

    - name: Send packets between all nodes, ask for services, look at disks and certificates
      monsterstack.swarm.node_checkup:
        address: "{{ __addresses[inventory_hostname] }}"
        peers: "{{ __addresses | dict2items | rejectattr('key', 'equalto', inventory_hostname) | items2dict }}"
        managers: "{{ __managers }}"
        data_port: "{{ __data_port }}"
        data_root: "{{ survey_host.engine.data_root }}"
        containerd_root: "{{ survey_host.engine.containerd_root }}"
        # The last node of many begins seconds after the first.
        seconds: "{{ __seconds }}"
      register: __node_checkup
      # A node hears only those that send while it listens. With fewer forks than nodes the last would
      # begin when the first have ended, so all work in the background then.
      async: "{{ 0 if ansible_forks | int >= __addresses | length else __seconds | int + 300 }}"
      poll: 0
      check_mode: false  # it changes nothing, and nothing can be started in the background otherwise
      changed_when: false

    - name: Wait for those that work in the background
      monsterstack.swarm.node_checkup:
        job: "{{ __node_checkup.ansible_job_id }}"
      register: __node_checkup_late
      when: __node_checkup.ansible_job_id is defined

- name: Say what is wrong
  hosts: localhost
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Findings
      monsterstack.swarm.doctor:
        managers: "{{ __managers }}"
        workers: "{{ __workers }}"
        data_port: "{{ __data_port }}"
        shared: "{{ [virtual_address | default([], true)] | flatten }}"
        report: "{{ [__here, report | default('artifacts/doctor.json') | expanduser] | path_join }}"
