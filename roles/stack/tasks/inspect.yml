---
# A release has just resolved its images.
- name: Inspect | Look the images up
  monsterstack.swarm._image_info:
    call: look_up
    arguments:
      references: "{{ stack_plan.work.inspect.references }}"
      logins: "{{ stack_registry_logins }}"
  register: __stack_images
  when: stack_plan.work.inspect.references | length > 0

- name: Inspect | Inspect the volumes and folders on the nodes
  monsterstack.swarm._volume_probe:
    call: probe
    arguments:
      node: "{{ item.node }}"
      volumes: "{{ item.volumes }}"
      paths: "{{ item.paths }}"
      writes: "{{ item.writes }}"
  loop: "{{ stack_plan.work.inspect.questions }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ stack_plan.request.config.nodes[item.node] }}"
  register: __stack_probes

- name: Inspect | Lint and complete the plan
  monsterstack.swarm._release_plan:
    step: inspected
    inspected:
      images: "{{ __stack_images.images | default([]) }}"
      probes: "{{ __stack_probes.results | default([]) }}"
  register: stack_plan
