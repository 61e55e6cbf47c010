---
# A run may make several releases.
- name: Prepare | Reset the results of an earlier release
  ansible.builtin.set_fact:
    __stack_begun: false
    stack_record: {}

- name: Prepare | Inspect the nodes
  ansible.builtin.include_tasks: inspect.yml
  when: stack_plan.work.inspect.inspects

- name: Prepare | Give the old and the new release each other's assets
  monsterstack.swarm._asset_volumes:
    call: exchange_assets
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      exchanges: "{{ stack_plan.work.prepare.assets[item] }}"
      is_return: "{{ stack_plan.request.config.recorded > 0 }}"
      logins: "{{ __every_login | default([]) }}"
  loop: "{{ stack_plan.work.prepare.assets | list }}"
  delegate_to: "{{ item }}"
  vars:
    __skip_unreachable: true

- name: Prepare | Check the new passwords of databases
  ansible.builtin.include_tasks: passwords.yml
  vars:
    __stack_password_step: checked
  when: stack_plan.passwords is defined

- name: Prepare | Restore the data of a recovery
  ansible.builtin.include_tasks: recover.yml
  when: stack_plan.work.stack in stack_recovery.restores | default([])

- name: Prepare | Save a copy of the data outside volumes
  monsterstack.swarm._container_save:
    call: save
    arguments:
      tasks: "{{ item.tasks }}"
  loop: "{{ stack_plan.to_save | default([]) }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ item.node }}"

- name: Prepare | Run the hook before the release
  ansible.builtin.include_tasks: hook.yml
  vars:
    __stack_hook: before
  when: stack_plan.work.hooks.before is defined

- name: Prepare | Mark the release as started
  ansible.builtin.set_fact:
    __stack_begun: true

- name: Prepare | Create networks, secrets and configs
  monsterstack.swarm._release_plan:
    step: objects
  when: "'objects' in stack_plan.work.prepare.postponed"

- name: Prepare | Pin volumes to their nodes, and create shared folders
  monsterstack.swarm._stack_data:
    call: prepare
    arguments:
      labels: "{{ stack_plan.work.prepare.data.labels | default({}) }}"
      folders: "{{ stack_plan.work.prepare.data.folders | default([]) }}"
  when: stack_plan.work.prepare.data | length > 0

- name: Prepare | Copy local data folders into their new volumes
  ansible.builtin.include_tasks: seed.yml
  loop: "{{ stack_plan.work.prepare.data.seeds | default([]) }}"
  loop_control:
    loop_var: __stack_seed
    label: "{{ __stack_seed.volume }}"

- name: Prepare | Make the new volumes writable
  monsterstack.swarm._stack_data:
    call: open_volumes
    arguments:
      volumes: "{{ item.labels }}"
  loop: "{{ stack_plan.work.prepare.data.volumes | default([]) | selectattr('node', 'in', stack_plan.request.config.nodes) | list }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ stack_plan.request.config.nodes[item.node] }}"

# Before any service changes, so that a failed backup leaves the stack as it is.
- name: Prepare | Back up the volumes
  ansible.builtin.include_tasks: backup.yml
  when: stack_plan.work.prepare.backup > 0

- name: Prepare | Remove what is in the way of new services
  monsterstack.swarm._stack_obstacles:
    call: clear
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      obstacles: "{{ stack_plan.work.prepare.leftovers }}"
  when: stack_plan.work.prepare.leftovers | length > 0

# Before the jobs, which may need them.
- name: Prepare | Start the workers that have ended
  monsterstack.swarm._stack:
    call: start_workers
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      services: "{{ stack_plan.work.prepare.workers }}"
  when: stack_plan.work.prepare.workers | length > 0

- name: Prepare | Provide the databases
  ansible.builtin.include_tasks: databases.yml
  when: stack_plan.work.prepare.databases

# A separate update, because Swarm's own rollback returns to the spec before the deployment.
- name: Prepare | Lower the replica counts while a node is down
  monsterstack.swarm._stack:
    call: hold
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      holds: "{{ stack_plan.work.prepare.holds }}"
  when: stack_plan.work.prepare.holds | length > 0

- name: Prepare | Give the databases their new passwords
  ansible.builtin.include_tasks: passwords.yml
  vars:
    __stack_password_step: changed
  when: stack_plan.passwords is defined and stack_plan.work.deploys

# Before the jobs and the new tasks, which may read every file of a folder.
- name: Prepare | Remove the deleted files of mounted folders
  monsterstack.swarm._stack:
    call: remove_mount_points
    arguments:
      volumes: "{{ stack_plan.work.prepare.mount_points.leaving }}"
  loop: "{{ stack_plan.request.config.nodes.values() | list if stack_plan.work.prepare.mount_points.leaving else [] }}"
  delegate_to: "{{ item }}"
  vars:
    __skip_unreachable: true
  register: __stack_unmounted

- name: Prepare | Run the jobs
  ansible.builtin.include_tasks: before.yml
  # With `when`, -v would print each skipped step with its environment values.
  loop: "{{ [] if stack_plan.work.deploy.runs_steps else stack_plan.work.prepare.steps }}"
  loop_control:
    loop_var: __stack_step
    label: "{{ __stack_step.services | join(', ') }}"

- name: Prepare | Copy the data of containers into volumes
  ansible.builtin.include_tasks: keep_data.yml
  when: stack_plan.work.prepare.keeps_before > stack_plan.work.prepare.steps | length

- name: Prepare | Copy the data of the service that a database replaces
  ansible.builtin.include_tasks: database_move.yml
  when: __stack_database is truthy and __stack_database.before > stack_plan.work.prepare.steps | length

- name: Prepare | Write the stack file
  monsterstack.swarm._release_plan:
    step: files
  when: "'files' in stack_plan.work.prepare.postponed"
