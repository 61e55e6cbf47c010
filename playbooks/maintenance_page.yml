---
# ansible-playbook playbooks/maintenance_page.yml -e state=on -e message='Back at 15:00' [-e allow=192.0.2.0/24]: visitors who come
# through the edge see a page that says so, until -e state=off.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_operation: maintenance_page
    preflight_cluster: true

- name: Turn the maintenance page on or off
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.guard
      guard_stack: "{{ __stack }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_work: "{{ playbook_dir }}/tasks/maintenance_page.yml"
