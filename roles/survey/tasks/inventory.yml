---
- name: Refuse what cannot work, before any host is touched
  monsterstack.swarm.preflight:
    stage: inventory
    managers: "{{ __managers }}"
    workers: "{{ __workers }}"
    stack: "{{ __stack }}"
    compose_variable: __compose_draft
    services_named: "{{ __survey_services_named }}"
    published_ports: "{{ __node_ports }}"
    data_port: "{{ __data_port }}"
    stack_errors: "{{ __inputs_all.values() | map(attribute='errors') | flatten }}"
    from_record: "{{ survey_from_record }}"
    errors: "{{ __registries.errors + ((__registries_tried | monsterstack.swarm.registry_logins).ending if survey_release else []) }}"
    conditions: "{{ __survey_conditions }}"
    edge:
      addresses: "{{ [virtual_address | default([], true)] | flatten }}"
      nodes: "{{ __edge_values.NODES | default('', true) }}"
    ignore: "{{ __inputs.lint.ignore | default({}) | list }}"
    force: "{{ __force }}"
    stack_folders: "{{ __stack_folders }}"
    known_variables: "{{ other_variables | default([]) + __scalable }}"
