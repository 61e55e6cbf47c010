---
# A tag never moves, so an edit of the sources alone releases nothing. Without `when`: a no-op run skips no task.
- name: Sources | Warn of changes that the release's images do not have
  monsterstack.swarm.say:
    lines: "{{ (__inputs.build if __release_builds else {}) | monsterstack.swarm._changed_sources(images_resolved | default(__inputs.known),
      __present | map('extract', hostvars, ['survey_host', 'sources']) | select('defined') | list, images_sources_dir, __inputs.build_args,
      __stack) }}"
  vars:
    __release_builds: "{{ not release_recorded and images_mode | default('build') == 'build' and build | default(true) | bool }}"
  tags: [images, stack]
