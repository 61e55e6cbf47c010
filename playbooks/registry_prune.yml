---
# ansible-playbook playbooks/registry_prune.yml: removes images that no recorded release names from the cluster's registry.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_from_record: true
    preflight_cluster: true
    preflight_lock: cluster  # no release pushes meanwhile

- name: Prune the registry
  hosts: managers
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Remove images that no recorded release names
      monsterstack.swarm._registry_prune:
        call: prune
        arguments:
          address: "{{ __run.registry }}"
          keep_days: "{{ registry_keep_days | default(omit) }}"
      register: __pruned
      when: inventory_hostname in __present

    - name: Unlock the cluster
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: released
      delegate_to: "{{ preflight_plan.primary }}"
      run_once: true

    - name: Fail if no manager runs the registry
      monsterstack.swarm.say:
        refuse: true
        lines: No manager that responds runs the registry. An external registry has its own clean-up; otherwise run doctor.yml.
      run_once: true
      when: ansible_play_hosts | map('extract', hostvars, ['__pruned', 'lines']) | map('default', []) | flatten | length == 0
