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
        description: Whether the stack is released, its plan is linted, or what runs is recorded as a release.
      release_probe:
        type: bool
        default: false
        description: Whether the page is asked for meanwhile where nothing else is typed.
      release_judges_first:
        type: bool
        default: false
        description: Whether what runs is judged without the stack's lock, which is taken only where something is to be released.
      release_recorded:
        type: bool
        default: false
        description: Whether a recorded release is made again.
      release_pull:
        type: bool
        default: false
        description: Whether the registries are asked anew which image each tag means.
      release_keeps_images:
        type: bool
        default: false
        description: Whether a release is refused that would give a running service another image.
      release_scaled:
        type: bool
        default: false
        description: Whether numbers of replicas may be typed by the names of services.
