---
# ansible-playbook playbooks/recover_quorum.yml -e survivor=m2: after the loss of the majority of the managers.
# m2 makes a quorum of its own out of its copy of the Raft log; managers that answer leave and join
# again, with the labels that they had. Refused while there is a quorum. Interrupted: run it again.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

- name: Gather facts from the remaining hosts
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    # Some are expected to be dead here: the plan below names them.
    - name: Find the hosts that respond
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: answering.yml

- name: Decide what can be recovered
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Reject a split of the cluster, and print the plan
      monsterstack.swarm._controller:
        call: cluster_plan.recover
        arguments:
          managers: "{{ __managers }}"
          workers: "{{ __workers }}"
          survivor: "{{ survivor | default('') }}"
      register: __recovery

- name: Rebuild the cluster from the surviving manager
  # Nobody in a dry run: the plan has said it all.
  hosts: "{{ 'all:!all' if ansible_check_mode else (hostvars.localhost.__recovery | default({})).answering | default(['all:!all']) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  pre_tasks:
    - name: Save a copy of the data outside volumes
      monsterstack.swarm._container_save:
        call: save
      vars:
        __plan: "{{ hostvars.localhost.__recovery }}"
      when: inventory_hostname in __plan.rejoin or (__plan.force and inventory_hostname == __plan.survivor)
  roles:
    - role: monsterstack.swarm.recover_quorum
      recover_quorum_manager: "{{ hostvars.localhost.__recovery.survivor }}"
      recover_quorum_force: "{{ hostvars.localhost.__recovery.force }}"
      recover_quorum_leave: "{{ hostvars.localhost.__recovery.rejoin }}"
      recover_quorum_managers: "{{ __managers }}"
      recover_quorum_workers: "{{ __workers }}"
      recover_quorum_credentials_dir: "{{ credentials_folder }}"
      recover_quorum_lock_wait: "{{ __lock_wait }}"
  post_tasks:
    - name: Print the recovered cluster
      monsterstack.swarm.say:
        lines: "{{ ['The swarm ' ~ recover_quorum_plan.cluster_id ~ ' has a quorum again: '
          ~ (ansible_play_hosts | select('in', __managers) | join(', ')) ~ '.']
          + (recover_quorum_twins.removed | map(attribute='id') | map('regex_replace', '^', 'removed the dead entry '))
          + hostvars.localhost.__recovery.notices }}"
      run_once: true
