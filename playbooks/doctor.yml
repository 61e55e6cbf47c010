---
# ansible-playbook playbooks/doctor.yml [-e report=FILE]: what is wrong, where, and what to do. Changes nothing.
# It does not import preflight.yml, which would stop at the first error. It runs the same checks, and reports them.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

- name: Check every node
  hosts: managers:~(managers|workers)$:localhost
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Continue even if no node responds
      ansible.builtin.import_tasks: tasks/nodes_only.yml

    - name: Gather facts
      monsterstack.swarm._host_info:
        services: true
        scan_within: 15
        scan_ended: true
      register: preflight_host

    - name: Read the swarm from every manager
      monsterstack.swarm._swarm_info:
        call: read
        arguments:
          drift: true
          routes: {ca: "{{ lookup('monsterstack.swarm._edge_trust') }}", observe: true}
          neighbours: true
          topology: true
      register: __swarm_status
      # An unresponsive engine would only time out again.
      when: inventory_hostname in __managers and preflight_host.engine.running

    - name: Test the registry logins
      monsterstack.swarm._registry_logins:
        call: check
        arguments:
          logins: "{{ __registries_tried }}"
      register: __registry_logins
      when: inventory_hostname in __managers and preflight_host.engine.running and __registries_tried | length > 0

    - name: Test the shared storage
      monsterstack.swarm._volume_probe:
        call: probe
        arguments:
          writes: [{place: shared, path: /mnt/shared, read_only: false}]
      register: __shared_writes
      when: "'/etc/systemd/system/mnt-shared.mount' in preflight_host.files | default({})"

    - name: Test the network and the node
      ansible.builtin.import_role:
        name: monsterstack.swarm.swarm
        tasks_from: checkup.yml
      vars:
        swarm_host_info: "{{ preflight_host }}"
        swarm_managers: "{{ __managers }}"
        swarm_node_addresses: "{{ hostvars | monsterstack.swarm._node_addresses(__nodes) }}"

    - name: Query the members of PostgreSQL
      ansible.builtin.import_tasks: tasks/postgres_status.yml

    - name: List the pending package updates
      monsterstack.swarm._patches:
        call: list_pending
      register: __pending_patches

- name: Report the findings
  hosts: localhost
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Run the checks of site.yml
      monsterstack.swarm._controller:
        call: preflight_report.collect
      register: __preflight_report

    - name: Check the registries for newer images
      monsterstack.swarm._image_info:
        call: look_up
        arguments:
          references: "{{ __preflight_report.images | map(attribute='reference') | unique }}"
          logins: "{{ __registries_tried }}"
          within: 10
      become: true
      delegate_to: "{{ __responding | first | default('localhost') }}"
      vars:
        __responding: "{{ __managers | map('extract', hostvars) | selectattr('__swarm_status.answers', 'defined')
          | selectattr('__swarm_status.answers') | map(attribute='inventory_hostname') }}"
      register: __newest_images
      when: __preflight_report.images | length > 0 and __responding | length > 0

    - name: Print the findings
      monsterstack.swarm._controller:
        call: doctor.diagnose
        arguments:
          managers: "{{ __managers }}"
          workers: "{{ __workers }}"
          data_port: "{{ hostvars | monsterstack.swarm._swarm_data_port(__nodes) }}"
          shared: "{{ __run.virtual_addresses }}"
          preflight: "{{ __preflight_report.findings }}"
          report: "{{ [__run.here, report | default('artifacts/doctor.json') | expanduser] | path_join }}"
