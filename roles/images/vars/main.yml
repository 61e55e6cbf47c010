---
# The images that load.yml pushes.
__images_wanted: "{{ images_build | monsterstack.swarm._wanted_images(upstream=images_upstream,
  known=images_known, registry=images_registry, tag=images_tag, sources=images_sources_dir, load=true) }}"
