---
# Gives the running edge the hosts in `preflight_new_hosts`. It deploys the edge's own record with new secrets, so no setting
# or image of the edge changes, whatever this inventory says.
- name: With the edge's lock
  block:
    - name: Lock the edge
      monsterstack.swarm._stack_lock:
        stack: edge
        state: taken
        wait: "{{ [__lock_wait, 180] | max }}"  # another stack may be adding its names
      register: guard_running

    - name: Read the names that the edge has now
      ansible.builtin.include_role:
        name: monsterstack.swarm.preflight
        tasks_from: look.yml

    - name: Print the new names
      monsterstack.swarm.say:
        lines: "The edge needs a certificate for {{ preflight_new_hosts | join(', ') }}."

    # A service that is deployed without its login would lose it.
    - name: Log in at the registry
      ansible.builtin.include_role:
        name: monsterstack.swarm.registry
        tasks_from: login.yml
      vars:
        registry_credentials_dir: "{{ credentials_folder }}"
        registry_manager: "{{ inventory_hostname }}"
      when: "'acme' in guard_running.running"

    - name: Release the edge with the new names
      ansible.builtin.include_role:
        name: monsterstack.swarm.stack
        rolespec_validate: false
      vars:
        stack_name: edge
        stack_recorded: "{{ guard_running.current.number }}"
        stack_release_tag: "{{ guard_running.current.tag }}"
        stack_tag_from: "{{ guard_running.current.tag_from | default({}) }}"
        stack_scale: "{{ guard_running.current.scale | default({}) }}"
        stack_running: "{{ guard_running }}"
        stack_host_info: "{{ preflight_host }}"
        stack_nodes: "{{ __cluster.by_hostname }}"
        stack_force: "{{ __force }}"
        stack_registries: "{{ lookup('monsterstack.swarm._context', 'registries') }}"
        stack_lint_rules: "{{ lookup('monsterstack.swarm._edge_names', 'lint_rules') }}"
        stack_secret_key: "{{ __secret_key }}"
        stack_secrets: "{{ lookup('monsterstack.swarm._edge_names', 'secrets') }}"
        stack_secrets_kept: "{{ lookup('monsterstack.swarm._edge_names', 'kept_secrets') }}"
      when: guard_running.current | default({}, true) | length > 0
  always:
    - name: Unlock the edge
      monsterstack.swarm._stack_lock:
        stack: edge
        state: released

# Before the stack's release, which requests its routes. certificates.yml prints the result.
- name: Wait for the certificates from the ACME server
  monsterstack.swarm._certificate_wait:
    call: wait
    arguments:
      names: "{{ __ordered }}"
  vars:
    __ordered: "{{ lookup('monsterstack.swarm._edge_names', 'ordered') }}"
  register: preflight_new_certificates
  when: not ansible_check_mode and __ordered | length > 0
