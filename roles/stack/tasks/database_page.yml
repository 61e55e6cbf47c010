---
# The page keeps clients from writing to the copy until the new tasks respond, so a broken release can still return.
- name: Database page | Look for a maintenance page
  community.docker.docker_swarm_service_info:
    name: "{{ stack_plan.work.stack }}-maintenance"
  register: __stack_page

# The label tells this page from one of maintenance_page.yml, which stays as it is.
- name: Database page | Route clients to the maintenance page
  community.docker.docker_swarm_service:
    name: "{{ stack_plan.work.stack }}-maintenance"
    image: maintenance-page  # nobody runs it
    resolve_image: false
    replicas: 0
    endpoint_mode: vip
    networks: [edge]
    labels: "{{ stack_plan.request.config.cluster.routes | monsterstack.swarm._maintenance_page(stack_plan.work.stack)
      | combine({'monsterstack.swarm.database-move': 'true'}) }}"
  register: __stack_page_set
  when: not __stack_page.exists and stack_plan.request.config.cluster.routes | default({}) is truthy

# Otherwise clients reach tasks that are stopping, and get 502 instead of the page.
- name: Database page | Wait until the edge has read the routes
  ansible.builtin.wait_for:
    timeout: "{{ stack_plan.request.config.cluster.edge.refresh_seconds | default(0) }}"
  when: __stack_page_set is not skipped
