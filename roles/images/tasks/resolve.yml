---
- name: Resolve | Resolve the tags to digests
  monsterstack.swarm.image_info:
    images: "{{ __images_wanted | map(attribute='image') }}"
    list_tags: "{{ __images_may_build | length == 0 }}"
  register: __images_found

- name: Resolve | Reject unavailable images
  monsterstack.swarm.say:
    lines: "{{ __images_refused }}"
    refuse: true
  vars:
    __images_refused: "{{ __images_answers | monsterstack.swarm.image_refusals(__images_may_build, inventory_hostname, __images_sources) }}"
  when:
    - __images_absent | length > 0
    - __images_refused | length > 0
    - not (ansible_check_mode and images_mode == 'load')  # a dry run has loaded nothing
