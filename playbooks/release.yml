---
# A release, and the work that follows it. plugin_utils/release/plays.py chooses the hosts: a play without work has none.
- name: Release the stack
  hosts: "{{ lookup('monsterstack.swarm._release_plays', 'stack_hosts') }}"
  serial: "{{ lookup('monsterstack.swarm._release_plays', 'serial') }}"
  strategy: "{{ lookup('monsterstack.swarm._release_plays', 'strategy') }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    # roles/release/tasks/do/release.yml has the order. A playbook passes the role's inputs where it imports this file.
    - name: Release the stack
      ansible.builtin.import_role:
        name: monsterstack.swarm.release
        rolespec_validate: false  # a task of its own, for inputs that only these playbooks give
  # The rest of this play passes the resolved configuration to the roles.
  module_defaults:
    monsterstack.swarm._release_finish:
      registry:
        address: "{{ __run.registry if __run.managed_registry else '' }}"
        keep_days: "{{ registry_keep_days | default(omit) }}"
        remove: "{{ false if 'guest_project' in groups else registry_auto_prune | default(omit) }}"
  vars:
    registry_credentials_dir: "{{ credentials_folder }}"
    registry_secret_key: "{{ __secret_key }}"
    registry_manager: "{{ inventory_hostname }}"
    registry_nodes: "{{ __managers }}"
    images_registry: "{{ __run.image_prefix }}"
    images_push_login: "{{ {'address': __run.registry, 'username': registry_push_user, 'password': registry_push_password}
      if registry_push_user | default('') else {} }}"
    images_build: "{{ __inputs.build }}"
    images_sources_dir: "{{ __inputs.folder }}/../.."
    images_build_args: "{{ __inputs.build_args }}"
    images_build_secrets: "{{ __plain_stack.build_secrets | default({}) }}"
    images_architectures: "{{ __cluster.architectures }}"
    images_upstream: "{{ __inputs.upstream }}"
    images_tag: "{{ __inputs.tag }}"
    images_known: "{{ __inputs.known }}"
    images_bases: "{{ __inputs.bases | default({}) }}"
    images_expired: "{{ __inputs.expired | default([]) }}"
    images_build_missing: "{{ build | default(true) | bool }}"
    images_stack: "{{ __stack }}"
    # A dry run logs nobody in, and this manager may not have been logged in yet.
    images_logins: "{{ __registries_tried if ansible_check_mode or not __inputs.needs_login else [__registry_login_wanted] + __registries.logins }}"
    __registry_login_wanted:
      address: "{{ __run.registry }}"
      username: "{{ registry_user | default('swarm') }}"
      password: "{{ registry_password if registry_password is defined
        else lookup('monsterstack.swarm.credential', 'registry_password', folder=credentials_folder) if __run.managed_registry else '' }}"
    stack_name: "{{ __stack }}"
    stack_resolved_config: "{{ lookup('monsterstack.swarm._context', 'stack_config') }}"
    # The cluster's state is no part of the configuration.
    stack_host_info: "{{ preflight_host }}"
    stack_running: "{{ __stack_running }}"
    stack_may_change_passwords: "{{ change_password | default(false) | bool }}"
    # These may hold secrets, so only the tasks that need them evaluate them.
    stack_secrets: "{{ __stack_secrets }}"
    stack_secret_key: "{{ __secret_key }}"
    stack_registry_logins: "{{ __registries_tried }}"  # a dry run logs nobody in
    stack_smoke: "{{ __endpoint.smoke | combine({'nodes': __present}) }}"
    stack_canary: "{{ lookup('monsterstack.swarm._context', 'endpoint').canary if canary is defined else {} }}"

# After every release, because any of them can bring the first schedule.
- name: Set up the scheduled jobs
  hosts: "{{ lookup('monsterstack.swarm._release_plays', 'timer_hosts') }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tags: [stack]
  tasks:
    - name: Install or remove the timer
      ansible.builtin.import_tasks: tasks/scheduled_jobs.yml

# Tasks can then move while the registry's node is down.
- name: Pull the images that nodes may have to run
  hosts: "{{ lookup('monsterstack.swarm._release_plays', 'standby_hosts') }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __skip_unreachable: true  # a node may have gone down during the release
  tasks:
    - name: Pull the standby images
      ansible.builtin.include_role:
        name: monsterstack.swarm.registry
        tasks_from: standby.yml
        apply:
          tags: [stack]
      vars:
        registry_credentials_dir: "{{ credentials_folder }}"
        registry_standby_images: "{{ lookup('monsterstack.swarm._release_plays', 'standby_images')[inventory_hostname] }}"
      tags: [stack]

# After a good release, on the nodes other than the manager that recorded it. No task waits for the removal.
- name: Remove images that no release names any more
  hosts: "{{ lookup('monsterstack.swarm._release_plays', 'clean_up_hosts') }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __skip_unreachable: true
    __clean_up: "{{ lookup('monsterstack.swarm._release_plays', 'clean_ups')[inventory_hostname] }}"
  tasks:
    - name: Remove old images
      monsterstack.swarm._registry_expire:
        call: start_clean_up
        arguments:
          images: "{{ __clean_up.images }}"
          address: "{{ __run.registry if __clean_up.has_registry else omit }}"
          keep_days: "{{ registry_keep_days | default(omit) }}"
          remove: "{{ false if 'guest_project' in groups else registry_auto_prune | default(omit) }}"
      tags: [stack]
