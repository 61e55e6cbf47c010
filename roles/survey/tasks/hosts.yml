---
- name: Refuse what these hosts cannot do
  monsterstack.swarm.preflight:
    stage: hosts
    managers: "{{ __managers }}"
    workers: "{{ __workers }}"
    stack: "{{ __stack }}"
    # Only a release has to find room: nobody is kept from stopping a stack because nodes are gone. Who takes work
    # off a node asks for the others' room then (node_drain). A recorded release is linted with its plan.
    compose: "{{ __compose_draft if (survey_release and not survey_from_record) or survey_lint else omit }}"
    published_ports: "{{ __node_ports }}"
    edge: {names: "{{ __inputs.hosts if survey_release else [] }}"}
    pins: "{{ __pins }}"
    address_pool: "{{ swarm_address_pool | default(['10.201.0.0/16']) }}"
    subnet_size: "{{ swarm_subnet_size | default(24) }}"
    ignore: "{{ __inputs.lint.ignore | default({}) | list }}"
    fail: "{{ not (__force or survey_lint) }}"
  register: survey_fits
