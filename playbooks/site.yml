---
# Applies the whole inventory: engines, cluster, registry, images, stack. Run it as often as you like.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_parts: [docker_engine, swarm, registry, shared_storage, virtual_address, images, stack, volume_backup]
    preflight_start: true  # engines that are stopped are started
    preflight_stacks: true
    preflight_credentials: true
    preflight_release: true
    preflight_unlock: true  # managers that restarted and wait for their key get it
    preflight_join: true
    preflight_roles: [docker_engine, swarm, registry, shared_storage, virtual_address, volume_backup]
    preflight_skip_unreachable: true  # only where the tags select none of these roles
    preflight_lock: changes
    preflight_routes: true

- name: Check each of several stacks
  hosts: "{{ 'several_stacks' if 'several_stacks' in groups else 'all:!all' }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  tasks:
    - name: Validate the stack
      ansible.builtin.include_role:
        name: monsterstack.swarm.preflight
        tasks_from: each_stack.yml
        apply:
          tags: [always]
      vars:
        preflight_credentials: true
        preflight_release: true
      tags: [always]

- name: Record the project as the owner
  hosts: "{{ 'owners_work' if 'owners_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Store the records
      ansible.builtin.import_tasks: tasks/owners.yml

# The preflight has filled the groups of the plays below: without work they have no hosts.
- name: Reconfigure running engines, one drained node at a time
  ansible.builtin.import_playbook: in_turn.yml
  tags: [docker_engine]

# Only the leader watches the cluster, and a manager can be elected from its join on.
- name: Give new managers the timer of the others
  hosts: "{{ 'new_managers' if 'new_managers' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  vars:
    release_judges_first: true
  tags: [swarm]
  tasks:
    - name: Install the timer
      ansible.builtin.import_tasks: tasks/scheduled_jobs.yml

- name: Set up the engines, the cluster and the registry
  hosts: "{{ 'managers:~(managers|workers)$' if 'has_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true  # half a cluster is not a place to go on from
  vars_files: [vars/common.yml]
  pre_tasks:
    - name: Leave out the unreachable host
      ansible.builtin.meta: end_host
      when: preflight_host.left_out is defined
      tags: [always]

    # A drain, or another label or role, makes Swarm move tasks.
    - name: Protect the data outside volumes
      monsterstack.swarm._controller:
        call: container_data.protect
        arguments:
          node_changes:
            specs: "{{ __cluster.specs }}"
            purge_labels: "{{ swarm_purge_labels | default(false) | bool }}"
            protected: "{{ preflight_plan.data_labels | default([]) }}"
            managers: "{{ __managers }}"
      register: __protected
      run_once: true
      when: preflight_plan.exists
      tags: [swarm]

    - name: Save a copy of the data
      monsterstack.swarm._container_save:
        call: save
        arguments:
          tasks: "{{ item.tasks }}"
      loop: "{{ __protected.to_save | default([]) }}"
      loop_control: {label: "{{ item.node }}"}
      delegate_to: "{{ item.node }}"
      run_once: true
      tags: [swarm]

    # First, so that an interrupted run leaves no credentials that name a cluster that is gone.
    - name: Prepare the credentials folder for a new cluster
      ansible.builtin.file:
        path: "{{ credentials_folder }}/cluster_id"
        state: absent
      delegate_to: localhost
      become: false
      run_once: true
      when: not preflight_plan.exists and not ansible_check_mode
      tags: [swarm]

    # This reads every host's facts, so evaluating it on each host would take quadratic time.
    - name: Collect the nodes' addresses
      ansible.builtin.set_fact:
        __node_addresses: "{{ hostvars | monsterstack.swarm._node_addresses(__nodes) }}"
      run_once: true
      tags: [always]

    # The callback `concise` prints a heading at the first task with each of these tags.
    - name: List the phases of a first run
      ansible.builtin.set_fact:
        __phases: "{{ (['docker_engine', 'swarm', 'registry', 'stack'] + preflight_work.work | default({}) | list)
          | reject('in', ansible_skip_tags) | list }}"
      run_once: true
      when: not preflight_plan.exists and not ansible_check_mode and 'all' in ansible_run_tags
      tags: [always]
  roles:
    - role: monsterstack.swarm.docker_engine
      tags: [docker_engine]
      docker_engine_host: "{{ preflight_host }}"
      docker_engine_builds: "{{ inventory_hostname in __cluster.builders }}"
      docker_engine_mtu: "{{ __cluster.mtu }}"
      docker_engine_firewall_nodes: "{{ __cluster.all_addresses }}"
      docker_engine_firewall_data_port: "{{ __cluster.data_port }}"
      docker_engine_firewall_node_ports: "{{ __run.node_ports }}"
      docker_engine_ports_required: "{{ 'swarm-ports' not in __run.skipped and not preflight_recovers | default(false) }}"
      docker_engine_firewall_peer_ports: "{{ __cluster.storage_ports[inventory_hostname] }}"
    - role: monsterstack.swarm.swarm
      tags: [swarm]
      swarm_credentials_dir: "{{ credentials_folder }}"
      swarm_plan: "{{ preflight_plan }}"
      swarm_node_addresses: "{{ __node_addresses }}"
      swarm_listed: "{{ hostvars[preflight_plan.primary].preflight_host.swarm.nodes | default([]) }}"
      swarm_nodes: "{{ __cluster.specs }}"
      swarm_host_info: "{{ preflight_host }}"
      swarm_managers: "{{ __managers }}"
      swarm_needs_esp: "{{ groups['several_stacks'] | default([preflight_plan.primary]) | map('extract', hostvars, ['preflight_fits', 'encrypted'])
        | select('true') | length > 0 }}"
      swarm_force: "{{ __force }}"
      swarm_edge_only_from: "{{ __cluster.all_addresses if 'starts_edge' in group_names else [] }}"
    - role: monsterstack.swarm.registry
      tags: [registry]
      registry_credentials_dir: "{{ credentials_folder }}"
      registry_secret_key: "{{ __secret_key }}"
      registry_host_info: "{{ preflight_host }}"
      registry_manager: "{{ preflight_plan.primary }}"
      registry_nodes: "{{ __managers }}"
  post_tasks:
    - name: Link the credentials to the new cluster
      ansible.builtin.include_role:
        name: monsterstack.swarm.preflight
        tasks_from: note.yml
        apply:
          tags: [swarm]
      when:
        - not preflight_plan.exists
        - inventory_hostname == preflight_plan.primary
        - not ansible_check_mode
      tags: [swarm]

    - name: Find the images that new or relabelled nodes may run
      ansible.builtin.include_role:
        name: monsterstack.swarm.preflight
        tasks_from: changed_nodes.yml
        apply:
          tags: [stack]
      when: inventory_hostname == preflight_plan.primary and preflight_host.releases | default({}) | length > 0 and not ansible_check_mode
      tags: [stack]

    - name: Unlock the cluster
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: released
      delegate_to: "{{ preflight_plan.primary | default(inventory_hostname, true) }}"
      run_once: true
      tags: [always]

- name: Set up the shared storage
  hosts: "{{ 'shared_storage_work' if 'shared_storage_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.shared_storage
      tags: [shared_storage]
      shared_storage_nodes: "{{ hostvars | monsterstack.swarm._node_addresses(__nodes, known_to='nodes') }}"
      shared_storage_host_info: "{{ preflight_host | default({}) }}"
      shared_storage_force: "{{ 'shared-storage' in __run.skipped }}"

- name: Set up the virtual IP
  hosts: "{{ 'virtual_address_work' if 'virtual_address_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.virtual_address
      tags: [virtual_address]
      virtual_address_addresses: "{{ __virtual_addresses }}"
      virtual_address_host_info: "{{ preflight_host }}"
      virtual_address_nodes: "{{ __cluster.edge_addresses }}"

# Before the releases, whose smoke tests are clients too.
- name: Admit clients to the new nodes
  hosts: "{{ 'admits_clients' if 'admits_clients' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  tags: [swarm]
  tasks:
    - name: Open the ports once the proxy serves
      ansible.builtin.import_role:
        name: monsterstack.swarm.swarm
        tasks_from: admit.yml
      vars:
        swarm_plan: "{{ preflight_plan }}"
        swarm_host_info: "{{ preflight_host }}"
        swarm_force: "{{ __force }}"

- name: Prepare PostgreSQL
  hosts: "{{ 'postgres_work' if 'postgres_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  tags: [stack]
  tasks:
    - name: Find or create PostgreSQL's data
      ansible.builtin.include_tasks: tasks/postgres_seed.yml
      when: preflight_host.left_out is not defined and (preflight_host.engine.running or not ansible_check_mode)

- name: Give the edge the stack's new host names
  hosts: "{{ 'edge_names_work' if 'edge_names_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  tags: [stack]
  tasks:
    - name: Add the names
      ansible.builtin.include_tasks: tasks/edge_names.yml

# docker_login rewrites config.json in place. After this play no stack finds a login there that is out of date.
- name: Log in before the stacks are released side by side
  hosts: "{{ 'swarm_primary' if 'several_stacks' in groups and hostvars[groups['several_stacks'][0]].preflight_together.independent | default(false)
    and groups['several_stacks'] | map('extract', hostvars) | map(attribute='preflight_fits.traits.needs_login', default=false)
    | select | list | length > 1 else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Log in at the registries
      ansible.builtin.include_role:
        name: monsterstack.swarm.registry
        tasks_from: login.yml
        apply:
          tags: [images, stack]
      vars:
        registry_credentials_dir: "{{ credentials_folder }}"
        registry_secret_key: "{{ __secret_key }}"
        registry_manager: "{{ inventory_hostname }}"
        registry_nodes: "{{ __managers }}"
      when: __cluster.registry_down | length == 0
      tags: [images, stack]

- name: Release the stacks
  ansible.builtin.import_playbook: release.yml
  vars:
    release_judges_first: true

# A second project writes its commands only to the nodes of its own inventory.
- name: Spread the backup commands of second projects
  hosts: "{{ 'guest_commands_work' if 'guest_commands_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: [volume_backup]
  tasks:
    - name: Read each node's commands
      monsterstack.swarm._guest_commands:
        call: read
        arguments:
          stacks: "{{ preflight_guest_commands }}"
      register: __guests
      no_log: true

    - name: Write the newest commands
      monsterstack.swarm._guest_commands:
        call: write
        arguments:
          found: "{{ ansible_play_hosts | map('extract', hostvars, ['__guests', 'commands']) | flatten }}"
      no_log: true

# After the release, so that a repository that is down stops none.
- name: Schedule the backups
  hosts: "{{ 'volume_backup_work' if 'volume_backup_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true  # the first node creates the repository for the others
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.volume_backup
      tags: [volume_backup]
      volume_backup_host_info: "{{ preflight_host }}"
      volume_backup_nodes: "{{ __nodes }}"
      volume_backup_stacks: "{{ __cluster.backups }}"

# In every run, because a release can bring new data.
- name: Data without a backup
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  tasks:
    - name: Leave out hosts without scheduled backups, and unreachable ones
      ansible.builtin.meta: end_host
      when: not volume_backup_repository | default('') or 'engine' not in preflight_host | default({})
      tags: [always]

    - name: Find what the backups leave out
      monsterstack.swarm._volume_backup:
        call: find_gaps
        arguments:
          take_over: "{{ data | default('') == 'lost' and not preflight_replace | default(false) }}"  # not for node_replace.yml
          include: "{{ volume_backup_include | default([], true) }}"
          exclude: "{{ volume_backup_exclude | default([], true) }}"
      register: __regathered
      tags: [stack, volume_backup]

    - name: Print the data without a backup
      monsterstack.swarm.say:
        lines: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars) | map(attribute='__regathered', default={})))
          | monsterstack.swarm._backup_gaps }}"
      run_once: true
      tags: [stack, volume_backup]

- name: Report on the certificates
  hosts: "{{ 'swarm_primary' if 'swarm_primary' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tags: [stack]
  tasks:
    # Unlike a condition on the next task, this leaves no skipped task in a no-op run.
    - name: End here without new names or orders
      ansible.builtin.meta: end_host
      when: preflight_new_hosts | default([]) | length == 0 and lookup('monsterstack.swarm._edge_names', 'first_orders') | length == 0

    - name: Wait for the certificates, and print the new URLs
      ansible.builtin.include_tasks: tasks/certificates.yml

# Every other stack has printed its own summary.
- name: Report the unreleased stacks and the URLs
  hosts: "{{ 'swarm_primary' if 'several_stacks' in groups else 'all:!all' }}"
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Print one line for each unreleased stack
      monsterstack.swarm.say:
        lines: "{{ __lines or [] }}"
      vars:
        __lines: |-
          {% for one in groups['several_stacks'] | map('extract', hostvars) %}
          {% if one.release_summary.lines[0] is undefined and one.stack not in __cluster.stopped %}
          stack {{ one.stack }}: {{ __unreleased }}
          {% endif %}
          {% endfor %}
        __unreleased: "{{ 'it would be released once the cluster exists' if ansible_check_mode and not preflight_plan.exists
          else 'failed' }}"
      when: "'nothing_to_release' not in groups"
      tags: [stack]

    - name: Print the URLs
      monsterstack.swarm.say:
        lines: "{{ lookup('monsterstack.swarm._context', 'urls') }}"
      when: not ansible_check_mode
      tags: [stack]

# Only a terminal gets a link, so that no pipeline's log has one.
- name: Print the links of private sites
  hosts: "{{ lookup('monsterstack.swarm._release_plays', 'link_hosts') }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tags: [stack]
  tasks:
    - name: Print each link, and offer to open the site
      ansible.builtin.include_tasks: tasks/private_links.yml
