---
argument_specs:
  main:
    short_description: One release of one stack, by one deployer at a time
    description:
      - The part of C(playbooks/release.yml) that works on the manager; reads C(playbooks/vars/common.yml) of the play.
    options:
      release_do:
        type: str
        choices: [release, lint, adopt]
        default: release
        description: Whether to release the stack, lint its plan, or record the running stack as a release.
      release_probe:
        type: bool
        default: false
        description: Whether the availability probe runs, unless the extra variable C(probe) is set.
      release_judges_first:
        type: bool
        default: false
        description: Whether to evaluate the running stack first, and lock it only if a release is needed.
      release_recorded:
        type: bool
        default: false
        description: Whether to deploy a recorded release again.
      release_pull:
        type: bool
        default: false
        description: Whether to resolve every tag to its current digest.
      release_keeps_images:
        type: bool
        default: false
        description: Whether to reject a release that changes the image of a running service.
      release_opens:
        type: bool
        default: false
        description: Whether to open a private site, and to reject a release that changes more than that.
      release_closes:
        type: bool
        default: false
        description: Whether to make an open site private again.
      release_backup:
        type: raw
        default: ""
        description: Whether to back up the volumes first. If it is empty, the definition decides.
      release_scaled:
        type: bool
        default: false
        description: Whether extra variables named after services set their replicas.
