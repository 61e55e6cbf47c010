---
- name: Create the swarm and join the new nodes
  ansible.builtin.include_tasks: enter.yml
  when: swarm_plan.init is not none or (swarm_plan.join_managers + swarm_plan.join_workers + __swarm_earlier_managers) | length > 0

- name: Apply the swarm's settings
  ansible.builtin.import_tasks: settings.yml
  when:
    - swarm_plan.zeros | default([]) | length > 0 or swarm_heartbeat_period | int not in [0, swarm_plan.heartbeat | default(0)]
    - swarm_plan.exists or not ansible_check_mode

- name: Apply the autolock setting
  ansible.builtin.include_tasks: autolock.yml
  when: swarm_plan.exists and swarm_plan.autolock != swarm_autolock | bool

- name: Save the unlock key
  ansible.builtin.include_tasks: unlock_key.yml
  when: swarm_autolock | bool and not ansible_check_mode

- name: Set the nodes' labels and availability
  ansible.builtin.import_tasks: nodes.yml

# New managers have joined by now, so the swarm never has fewer than before and after.
- name: Promote and demote nodes
  ansible.builtin.include_tasks: role.yml
  loop: "{{ swarm_plan.promote + swarm_plan.demote }}"
  loop_control:
    loop_var: __swarm_host
  run_once: true

# Last, since they lend their labels to their successors.
- name: Remove the stale nodes of reinstalled machines
  monsterstack.swarm._swarm_members:
    call: change
    arguments:
      remove: "{{ swarm_plan.replace | map(attribute='id') }}"
      timeout: "{{ swarm_join_timeout }}"
  delegate_to: "{{ swarm_plan.primary }}"
  run_once: true
  when: swarm_plan.replace | length > 0

- name: Find the nodes whose network test is still due
  ansible.builtin.set_fact:
    __swarm_untested: "{{ __swarm_joining | length > 0
      or ansible_play_hosts | map('extract', hostvars, ['preflight_host', 'files', __swarm_unchecked_file]) | select('defined') | length > 0 }}"
  run_once: true  # it reads every host's facts

- name: Check the paths between the nodes after a join
  ansible.builtin.include_tasks: paths.yml
  when: swarm_host_info | length > 0 and not ansible_check_mode and __swarm_untested
