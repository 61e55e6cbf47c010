---
# Of a release the images have just been resolved.
- name: Lint | Ask the registries for what a lint alone looks at
  monsterstack.swarm.image_info:
    references: "{{ stack_plan.compose.services.values() | map(attribute='image') | unique }}"
  register: __stack_images
  when: stack_lint

- name: Lint | Inspect the volumes and folders on the nodes
  monsterstack.swarm._volume_probe:
    node: "{{ item.node }}"
    volumes: "{{ item.volumes }}"
    paths: "{{ item.paths }}"
    writes: "{{ item.writes }}"
  loop: "{{ stack_plan.data_questions | default([]) | selectattr('node', 'in', stack_nodes) }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ stack_nodes[item.node] }}"
  register: __stack_probes

- name: Lint | Look for what will hurt
  monsterstack.swarm.stack_lint:
    stack: "{{ stack_name }}"
    compose: "{{ stack_plan.compose | combine({'services': stack_plan.jobs | default({})}, stack_plan.pace or {}, recursive=true) }}"
    strict: "{{ stack_lint_rules.strict | default(false) }}"
    ignore: "{{ stack_lint_rules.ignore | default({}) }}"
    remarks: "{{ stack_lint_remarks }}"
    client_warnings: "{{ stack_plan.client_warnings | default([]) }}"
    # A dry run has not made the network that the edge shares with the stacks.
    to_come: "{{ __stack_secrets_wanted + __stack_config_names.values() | list + stack_cluster.shared_networks | default([])
      + (['edge'] if stack_cluster.routes | default(none) is not none else []) }}"
    replaced: "{{ stack_plan.obstacles.networks | default([]) }}"
    ssh_ports: "{{ stack_host_info.ssh.ports | default([]) }}"
    images: "{{ __stack_images.images | default(stack_image_info) }}"
    updating: "{{ stack_plan.plan | dict2items | selectattr('value.action', 'equalto', 'changed') | map(attribute='key') }}"
    volumes: "{{ stack_volumes }}"
    touched: "{{ stack_plan.touched | default([]) }}"
    probes: "{{ __stack_probes.results | default([]) }}"
    hooked: "{{ stack_hooks.before is defined }}"
    report: "{{ stack_lint_report or omit }}"
    fail: false
  register: __stack_lint

- name: Lint | Show it
  monsterstack.swarm.say:
    lines: "{{ (stack_plan.plan_lines + __stack_lint.room if stack_plan.deploy_needed else []) + (__stack_lint.errors if stack_force else []) }}"
  changed_when: ansible_check_mode and stack_plan.deploy_needed
  when: stack_plan.deploy_needed or (stack_force and __stack_lint.errors | length > 0)

- name: Lint | Refuse what will hurt
  monsterstack.swarm.say:
    lines: "{{ __stack_lint.errors }}"
    refuse: true
  when: not stack_force and __stack_lint.errors | length > 0
