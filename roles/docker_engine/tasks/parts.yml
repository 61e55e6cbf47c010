---
# Ansible would compute the plan again for every condition and argument below.
- name: Store the host's plan
  ansible.builtin.set_fact:
    __docker_engine_stored_plan: "{{ __docker_engine_plan }}"
  no_log: true  # the address of a proxy may have a password

# No loop over the file names: Ansible then runs the files in the order in which the first host to answer names them,
# so a host that needs more than that one would be configured before it is installed.
- name: Apply the plan
  vars:
    __docker_engine_plan: "{{ __docker_engine_stored_plan }}"
  block:
    - name: Validate the settings
      ansible.builtin.import_tasks: refuse.yml

    # With pipelining, the first module that needs a temporary file would create this directory and print a warning.
    - name: Create Ansible's temporary directory
      ansible.builtin.file:
        path: ~/.ansible/tmp
        state: directory
        mode: "0700"
      changed_when: false  # it is no part of the host's configuration
      when: not ansible_check_mode

    - name: Open Swarm's ports for the other nodes
      ansible.builtin.include_tasks: peers.yml
      when: "'peers' in __docker_engine_plan.parts"

    - name: Install Docker Engine
      ansible.builtin.include_tasks: install.yml
      when: "'install' in __docker_engine_plan.parts"

    - name: Work around bugs in Docker's overlay networks
      ansible.builtin.include_tasks: workarounds.yml
      when: "'workarounds' in __docker_engine_plan.parts"

    - name: Configure Docker Engine
      ansible.builtin.include_tasks: configure.yml
      when: "'configure' in __docker_engine_plan.parts"

    - name: Set the kernel parameters
      ansible.builtin.include_tasks: kernel.yml
      when: "'kernel' in __docker_engine_plan.parts"

    - name: Set the timeout of idle connections
      ansible.builtin.include_tasks: idle.yml
      when: "'idle' in __docker_engine_plan.parts"

    - name: Configure automatic updates
      ansible.builtin.include_tasks: auto_updates.yml
      when: "'updates' in __docker_engine_plan.parts"

    - name: Export the host's metrics
      ansible.builtin.include_tasks: metrics.yml
      when: "'metrics' in __docker_engine_plan.parts"

    - name: Configure the firewall
      ansible.builtin.include_tasks: firewall.yml
      when: __docker_engine_guards
