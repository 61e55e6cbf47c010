---
# ansible-playbook playbooks/open.yml: repeats the checks of a private site, and opens it to everybody. No task restarts.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_cluster: true
    preflight_credentials: true
    preflight_release: true
    preflight_started: true

- name: Check the site
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Look at the site as a browser does
      monsterstack.swarm._private_site:
        call: check
        arguments:
          stack: "{{ __stack }}"
      register: __checked

    # The play of the release has no host then.
    - name: Leave an open site as it is
      ansible.builtin.group_by:
        key: nothing_to_release
      changed_when: false
      when: not __checked.releases

- name: Release the routes without their gate
  ansible.builtin.import_playbook: release.yml
  vars:
    release_opens: true
    release_keeps_images: true

- name: Take the mark out of the project
  hosts: swarm_primary
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Edit the file that has the mark
      monsterstack.swarm._controller:
        call: private_site.unmark
