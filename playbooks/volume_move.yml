---
# ansible-playbook playbooks/volume_move.yml -e stack=shop -e volume=data -e to=w2: moves a volume and its services to
# another node, or with to=shared to the shared storage. The source is kept.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_operation: volume_move
    preflight_cluster: true

- name: Move the volume
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  roles:
    - role: monsterstack.swarm.guard
      guard_cluster: true
      guard_stack: "{{ __stack }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_work: {name: monsterstack.swarm.stack, tasks_from: move.yml}
      vars:
        stack_name: "{{ __stack }}"
        stack_secret_key: "{{ __secret_key }}"
        stack_volumes: "{{ __inputs.volumes }}"
        stack_nodes: "{{ __cluster.by_hostname }}"
        stack_move:
          volume: "{{ volume | string }}"
          to: "{{ hostvars[to].preflight_host.hostname | default(to) }}"
          pins: "{{ __inputs.pins | list }}"
          encryption: "{{ __stack_cluster.encryption }}"
