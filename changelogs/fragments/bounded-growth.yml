---
minor_changes:
  - Builds keep at most ``images_build_cache_limit`` (5GB) of their build cache. No engine restarts for it.
  - Releases and teardowns remove built images from the cluster's registry once they have been unused for
    ``registry_keep_days`` (7). That restarts the registry at most once in this time. ``registry_auto_prune`` turns it off.
  - A teardown removes the stack's images from the nodes, and ``registry_prune.yml`` and ``backup.yml`` then remove
    its built images from the registry.
  - With apt, ``maintenance.yml -e do=patch`` removes old kernels and the updates that it downloaded.
bugfixes:
  - A node keeps an image that another stack's release names under a different repository.
