---
# ansible-playbook playbooks/adopt.yml -e stack=shop: takes over a stack that runs already, deployed by hand or by
# another tool. Compares its stack file with what runs, and records that as a release. No task restarts.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: adopt
    preflight_cluster: true
    preflight_credentials: true
    preflight_roles: [docker_engine]  # it names the engines that keep other settings

- name: Record the project as the owner
  hosts: "{{ 'owners_work' if 'owners_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Store the records
      ansible.builtin.import_tasks: tasks/owners.yml

- name: Prepare the hosts of the existing cluster
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  tasks:
    - name: Install the packages that a deployment needs
      ansible.builtin.import_role:
        name: monsterstack.swarm.docker_engine
        tasks_from: install.yml
      vars:
        docker_engine_host: "{{ preflight_host }}"
      when: not preflight_host.python_libraries.values() | min

- name: Adopt the stack
  ansible.builtin.import_playbook: release.yml
  vars:
    release_do: adopt
