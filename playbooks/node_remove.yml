---
# ansible-playbook playbooks/node_remove.yml -e node=w2, or for machines that will never answer again:
# -e node=w2,w3 -e dead=true. Other nodes then get back their images and data. If it is interrupted, run it again.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_from_record: true
    preflight_operation: node_remove
    preflight_remove: true
    preflight_lock: cluster

- name: Remove the node
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __leaving: "{{ __present | select('in', __run.named_nodes) | map('extract', __endpoint.addresses) }}"
    # As the swarm has them, so that everybody sees which machines these are.
    __removed: "{% for one in preflight_plan.remove %}{{ one.name }} ({{ one.called }}, node {{ one.id }}){{ '' if loop.last else ', ' }}{% else
      %}{{ __run.named_nodes | join(', ') }}{% endfor %}"
    __alive: "{{ preflight_plan.remove | selectattr('alive') }}"
    __record: "{{ __held.record | default(__dead.record) }}"
  pre_tasks:
    - name: Find the dead nodes
      monsterstack.swarm._controller:
        call: replacement.find_dead
      register: __dead

    - name: Stop the services whose data is lost
      ansible.builtin.include_tasks: tasks/dead_hold.yml
      when: __dead.nodes | length > 0

    - name: Save a copy of the data outside volumes
      monsterstack.swarm._container_save:
        call: save
        arguments:
          leaves: true
      loop: "{{ __alive | map(attribute='name') | select('in', __present) }}"
      delegate_to: "{{ item }}"
  roles:
    - role: monsterstack.swarm.guard
      guard_cluster: true
      guard_probe: "{{ __endpoint.wanted_probe | monsterstack.swarm._probe_part('remove', without=__leaving) }}"
      guard_work: "{{ playbook_dir }}/tasks/remove.yml"
      guard_refusal: "{{ 'The node is removed, but %s requests failed (fail_on_loss).' if __run.fail_on_loss else '' }}"
  post_tasks:
    - name: Bring back the images and the data
      ansible.builtin.include_tasks: tasks/dead_return.yml
      when: __dead.is_due and not (__record.is_back or ansible_check_mode)

    - name: Print what is left to do
      monsterstack.swarm.say:
        lines: "{{ [__removed ~ ': would be removed from the swarm.'] if ansible_check_mode
          else [__removed ~ ': not in the swarm any more. ' ~ ('The disks there were not inspected.' if __gone
            else 'Engine, images and volumes there are as they were.')]
          + (['Take ' ~ __ours | join(', ') ~ ' out of the inventory: else the next site.yml ' ~ ('waits for them' if __gone
            else 'lets them join again') ~ '. After that, site.yml closes the ports of Swarm to them.'] if __ours else [])
          + (['Then run site.yml. It says what to do with a machine that comes back after all.'] if __gone else [])
          + (['If it comes back as something else: systemctl disable --now keepalived there, or it takes the shared address.']
            if __gone and virtual_address | default('', true) else []) }}"
      vars:
        __gone: "{{ dead | default(false) | bool }}"
        __ours: "{{ __run.named_nodes | select('in', __nodes) }}"

    - name: Print the age of the data, and the DNS records
      monsterstack.swarm._controller:
        call: replacement.report
        arguments: {record: "{{ __returned.record | default(__record) }}"}
      when: __dead.is_due and not ansible_check_mode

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
        volume_backup_host_info: "{{ preflight_host }}"

- name: Remove the timer of scheduled jobs from the removed node
  hosts: "{{ 'leaves_jobs' if 'leaves_jobs' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Remove the timer and its registry logins
      ansible.builtin.import_role:
        name: monsterstack.swarm.scheduled_jobs
        tasks_from: remove.yml
