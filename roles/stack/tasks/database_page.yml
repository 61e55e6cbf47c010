---
- name: Database page | Look for a maintenance page
  community.docker.docker_swarm_service_info:
    name: "{{ stack_plan.work.stack }}-maintenance"
  register: __stack_page

# The label tells this page from one of maintenance_page.yml, which stays as it is.
- name: Database page | Route clients to the maintenance page or to the stack
  community.docker.docker_swarm_service:
    name: "{{ stack_plan.work.stack }}-maintenance"
    image: maintenance-page  # nobody runs it
    resolve_image: false
    replicas: 0
    endpoint_mode: vip
    networks: [edge]
    labels: "{{ stack_plan.request.config.cluster.routes | default({}, true) | monsterstack.swarm.maintenance_page(stack_plan.work.stack)
      | combine({'monsterstack.swarm.database-move': 'true'}) }}"
    state: "{{ __stack_page_state }}"
  register: __stack_page_set
  when:
    - __stack_page.exists or stack_plan.request.config.cluster.routes | default({}) is truthy
    - not __stack_page.exists or 'monsterstack.swarm.database-move' in __stack_page.service.Spec.Labels

- name: Database page | Wait until the edge has read the routes
  ansible.builtin.wait_for:
    timeout: "{{ stack_plan.request.config.cluster.edge.refresh_seconds | default(0) + 2 if __stack_page_set is changed else 0 }}"
