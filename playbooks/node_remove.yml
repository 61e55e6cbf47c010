---
# ansible-playbook playbooks/node_remove.yml -e node=w2 [-e data=lost], or for machines that will never answer
# again: -e node=w2,w3 -e dead=true [-e data=lost]
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    survey_from_record: true
    survey_operation: node_remove
    survey_remove: true
    survey_lock: cluster

- name: Remove the node
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __leaving: "{{ __present | select('in', __run.named_nodes) | map('extract', __endpoint.addresses) }}"
    # As the swarm has them, so that everybody sees which machines these are.
    __removed: "{% for one in survey_plan.remove %}{{ one.name }} ({{ one.called }}, node {{ one.id }}){{ '' if loop.last else ', ' }}{% else
      %}{{ __run.named_nodes | join(', ') }}{% endfor %}"
    __alive: "{{ survey_plan.remove | selectattr('alive') }}"
  pre_tasks:
    - name: Save a copy of the data outside volumes
      monsterstack.swarm._container_save:
        leaves: true
      loop: "{{ __alive | map(attribute='name') | select('in', __present) }}"
      delegate_to: "{{ item }}"
  roles:
    - role: monsterstack.swarm.guard
      guard_cluster: true
      guard_probe: "{{ __endpoint.wanted_probe | monsterstack.swarm.probe_part('remove', without=__leaving) }}"
      guard_work: "{{ playbook_dir }}/tasks/remove.yml"
      guard_refusal: "{{ 'The node is removed, but %s requests failed (fail_on_loss).' if __run.fail_on_loss else '' }}"

- name: Remove the backup password from the removed node
  hosts: "{{ 'leaves_backups' if 'leaves_backups' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Remove the node's scheduled backups
      ansible.builtin.import_role:
        name: monsterstack.swarm.volume_backup
        tasks_from: remove.yml
      vars:
        volume_backup_host_info: "{{ survey_host }}"

- name: Remove the timer of scheduled jobs from the removed node
  hosts: "{{ 'leaves_jobs' if 'leaves_jobs' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Remove the timer and its registry logins
      ansible.builtin.import_role:
        name: monsterstack.swarm.scheduled_jobs
        tasks_from: remove.yml
