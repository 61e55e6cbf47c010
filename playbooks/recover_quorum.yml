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
        name: monsterstack.swarm.survey
        tasks_from: answering.yml

- name: Decide what can be recovered
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Reject a split of the cluster, and print the plan
      monsterstack.swarm._cluster_plan:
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
      vars:
        __plan: "{{ hostvars.localhost.__recovery }}"
      when: inventory_hostname in __plan.rejoin or (__plan.force and inventory_hostname == __plan.survivor)
  roles:
    - role: monsterstack.swarm.recovery
      recovery_manager: "{{ hostvars.localhost.__recovery.survivor }}"
      recovery_force: "{{ hostvars.localhost.__recovery.force }}"
      recovery_leave: "{{ hostvars.localhost.__recovery.rejoin }}"
      recovery_managers: "{{ __managers }}"
      recovery_workers: "{{ __workers }}"
      recovery_credentials_dir: "{{ credentials_folder }}"
      recovery_lock_wait: "{{ __lock_wait }}"
  post_tasks:
    - name: Print the recovered cluster
      monsterstack.swarm.say:
        lines: "{{ ['The swarm ' ~ recovery_plan.cluster_id ~ ' has a quorum again: ' ~ (ansible_play_hosts | select('in', __managers) | join(', ')) ~ '.']
          + (recovery_twins.removed | map(attribute='id') | map('regex_replace', '^', 'removed the dead entry '))
          + hostvars.localhost.__recovery.notices }}"
      run_once: true
