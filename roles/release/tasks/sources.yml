---
# A tag never moves, so an edit of the sources alone releases nothing.
- name: Sources | Warn of changes that the release's images do not have
  monsterstack.swarm.say:
    lines: >-
      Warning: the sources or build arguments of {{ __release_changed | join(', ') }} differ from what runs as {{ __inputs.tag }}.
      A tag is built only once, so release them under a new one:
      ansible-playbook playbooks/rolling_update.yml -e stack={{ __stack }} -e tag=NEW_TAG
  vars:
    __release_changed: "{{ __inputs.build | monsterstack.swarm._changed_sources(images_resolved | default(__inputs.known),
      __present | map('extract', hostvars, ['survey_host', 'sources']) | select('defined') | list, images_sources_dir, __inputs.build_args) }}"
  when:
    - __inputs.build | length > 0 and not release_recorded
    - images_mode | default('build') == 'build' and build | default(true) | bool
    - __release_changed | length > 0
  tags: [images, stack]
