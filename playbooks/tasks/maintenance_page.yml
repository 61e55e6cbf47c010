---
- name: Reject a stack without a route through the edge
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      The edge has no route to the stack {{ __stack }}, so no client would get the page. Give the stack a route in its
      definition.yml, write `stacks: [{{ __stack }}, edge]` to the inventory, and run site.yml.
  when: state | bool and not (__inputs.routes and __endpoint.edge_runs)

# A service without tasks: Traefik reads its labels, and the edge's service `pages` answers. So a release or a stop of the
# stack changes nothing of it.
- name: Route clients to the maintenance page or to the stack
  community.docker.docker_swarm_service:
    name: "{{ __stack }}-maintenance"
    image: maintenance-page  # nobody runs it
    resolve_image: false
    replicas: 0
    endpoint_mode: vip  # without the word Traefik passes the service over
    networks: "{{ ['edge'] if state | bool else omit }}"
    labels: "{{ __inputs.routes | default({}, true) | monsterstack.swarm._maintenance_page(__stack,
      message=lookup('monsterstack.swarm._typed_phrase', 'message'), allow=allow | default('') | split(',') | map('trim') | select) }}"
    state: "{{ 'present' if state | bool else 'absent' }}"

- name: Print what clients get
  monsterstack.swarm.say:
    lines: "{{ __stack }}: in a few seconds visitors {{ 'see the maintenance page' if state | bool else 'are led to the stack again' }}."
  when: not ansible_check_mode
