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
    __docker_engine_services_due: "{{ __docker_engine_plan.parts | select('in', ['workarounds', 'idle', 'metrics', 'updates']) | length > 0 }}"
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

    # The engine's packages have brought iptables.
    - name: Close Swarm's ports to all but the nodes
      monsterstack.swarm._ports:
        call: close_swarm
        arguments:
          sources: "{{ __docker_engine_closed.sources }}"
          data_port: "{{ __docker_engine_closed.data_port }}"
          ports: "{{ __docker_engine_closed.ports }}"
          required: "{{ docker_engine_ports_required }}"
      when: "'ports' in __docker_engine_plan.parts"

    # A node with overlay networks needs the workarounds before its engine restarts.
    - name: Set up the workarounds, the idle timeout and the metrics on a cluster node
      ansible.builtin.include_tasks: services.yml
      when: __docker_engine_services_due and docker_engine_host.swarm.state != 'inactive'

    - name: Configure Docker Engine
      ansible.builtin.include_tasks: configure.yml
      when: "'configure' in __docker_engine_plan.parts"

    - name: Set the kernel parameters
      ansible.builtin.include_tasks: kernel.yml
      when: "'kernel' in __docker_engine_plan.parts"

    - name: Set up the workarounds, the idle timeout and the metrics on a new node
      ansible.builtin.include_tasks: services.yml
      when: __docker_engine_services_due and docker_engine_host.swarm.state == 'inactive'

    - name: Configure automatic updates
      ansible.builtin.include_tasks: auto_updates.yml
      when: "'updates' in __docker_engine_plan.parts"

    - name: Configure the firewall
      ansible.builtin.include_tasks: firewall.yml
      when: __docker_engine_guards
