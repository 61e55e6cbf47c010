---
argument_specs:
  main:
    short_description: Deploy a stack, verify it, and roll a bad release back
    description:
      - Runs on one manager. Leaves C(stack_plan), C(stack_result), C(stack_record) and, where it takes a stack over, C(stack_adopted).
      - The README describes these results.
    options:
      stack_name:
        type: str
        required: true
        description: Name of the stack.
      stack_resolved_config:
        type: dict
        default: {}
        description: Set by this collection's playbooks in place of many other inputs. Leave it empty in your own playbooks.
      stack_template:
        type: path
        default: ""
        description: The template of the stack file, on the controller. Without it O(stack_document) is deployed.
      stack_document:
        type: dict
        default: {}
        description: The compose file as data, as C(_plain_stack) reads it.
      stack_release_tag:
        type: str
        required: true
        description: The tag of this release.
      stack_settings:
        type: dict
        default: {}
        description: The value of C(settings) in the template.
      stack_images:
        type: dict
        default: {}
        description: Image references with digests, by name. The template reads them as C(image).
      stack_built:
        type: list
        elements: str
        default: []
        description: With C(tasks_from=adopt.yml), the services whose images are built. With O(stack_lint), images that may be missing.
      stack_services:
        type: list
        elements: str
        default: []
        description: Services that the entry points C(restart.yml), C(stop.yml), C(start.yml) and C(spread.yml) work on; empty for all.
      stack_saves_data:
        type: bool
        default: false
        description: With C(tasks_from=spread.yml), whether data outside volumes is saved instead of rejecting the work.
      stack_alone:
        type: bool
        default: false
        description: Whether C(tasks_from=remove.yml) fails if the swarm has other stacks.
      stack_gone:
        type: bool
        default: false
        description: Whether a manager has removed the stack. Otherwise C(tasks_from=remove_data.yml) fails.
      stack_keep_volumes:
        type: bool
        default: true
        description: Whether C(tasks_from=remove_data.yml) leaves the stack's volumes on the node.
      stack_keeps_secrets:
        type: bool
        default: false
        description: Whether C(tasks_from=remove.yml) leaves the stack's secrets.
      stack_built_images:
        type: list
        elements: str
        default: []
        description: For C(tasks_from=remove.yml), built images that the nodes have, beside those of the records.
      stack_unused_images:
        type: list
        elements: str
        default: []
        description: The images that C(tasks_from=remove_data.yml) removes from the node.
      stack_may_change_passwords:
        type: bool
        default: false
        description: Whether a release may change the password of a running database.
      stack_registry_logins:
        type: list
        elements: dict
        default: []
        description: Logins for inspecting a database's image, each with C(address), C(username) and C(password).
      stack_cluster:
        type: dict
        default: {workers: true, zones: true}
        description: The value of C(cluster) in the template.
      stack_secrets:
        type: dict
        default: {}
        description: Values of the secrets by the name that the compose file gives them.
      stack_secrets_kept:
        type: dict
        default: {}
        description: Full names in Swarm, by short name, of secrets whose values are not known here.
      stack_configs:
        type: dict
        default: {}
        description: Texts of the configs by the name that the compose file gives them.
      stack_secret_key:
        type: str
        required: true
        description: The key of the content hash in the names of secrets and configs.
      stack_host_info:
        type: dict
        required: true
        description: The result of C(_host_info) for this host.
      stack_running:
        type: dict
        required: true
        description: The result of C(_stack_release) before the release.
      stack_dir:
        type: path
        default: /var/lib/monsterstack-swarm/stacks
        description: Folder on the manager for the compose file.
      stack_timeout:
        type: int
        default: 0
        description:
          - Seconds after which a service that has not converged is called pending.
          - V(0) takes what the plan needs by its replicas, pace, health checks and start periods, at least 300.
      stack_patience:
        type: int
        default: 90
        description: Seconds for which a service's tasks may keep crashing before its verdict is failed.
      stack_watch:
        type: bool
        default: true
        description: With V(false), a release or restart ends when the new tasks are healthy, without watching them for failures.
      stack_smoke:
        type: dict
        default: {}
        description:
          - The smoke test that must pass before the release is recorded, with C(addresses), C(port) and C(checks) as
            C(_http_smoke) takes them. Empty for no test.
          - Requests are sent from the controller, or from the manager with C(asked_from=host). C(inside) are the addresses by which
            the manager reaches the nodes, for a controller that reaches none of them.
          - With C(nodes), the inventory names of the addresses, a port in mode C(host) is checked only where a task runs.
      stack_nodes:
        type: dict
        default: {}
        description:
          - The inventory's names of the nodes by their host names.
          - After a bad release, the role reads from these nodes why its tasks ended.
      stack_recorded:
        type: int
        default: 0
        description: Number of a recorded release that is deployed again instead of the template.
      stack_before:
        type: list
        elements: str
        default: []
        description: Services that run to completion once per release, before the other services change.
      stack_volumes:
        type: dict
        default: {}
        description: C(volumes) of the stack's C(definition.yml), each with C(shared) or C(cache).
      stack_move:
        type: dict
        default: {}
        description: For C(move.yml), the C(volume), where it goes (C(to)), the stack's C(pins), and C(encryption).
      stack_hooks:
        type: dict
        default: {}
        description: Files of tasks that run on the controller before and after a release.
        options:
          before:
            type: path
            description: The tasks before it.
          after:
            type: path
            description: The tasks after it, also after a bad one.
      stack_scale:
        type: dict
        default: {}
        description: Replica counts set by C(scale.yml), by service. They are recorded with the release.
      stack_tag_from:
        type: dict
        default: {}
        description: The C(value) of the tag variable, and its value in the stack's C(files). Both are recorded.
      stack_canary:
        type: dict
        default: {}
        description: How long (C(seconds)) and with which C(probe) the first task is watched. Empty for no canary.
      stack_serial:
        type: int
        default: 0
        description: How many tasks this one rollout updates at once; 0 for the compose file's own number.
      stack_locked:
        type: bool
        default: false
        description: Whether this run holds the stack's lock only for this release. A good release then unlocks the stack.
      stack_keep_images:
        type: bool
        default: false
        description: Whether to reject a release that changes the image of a running service.
      stack_recreate:
        type: list
        elements: str
        default: []
        description: Services that may be removed and created again where Swarm cannot update them in place.
      stack_force:
        type: bool
        default: false
        description: Deploy although the lint finds errors.
      stack_lint:
        type: bool
        default: false
        description: Lint although nothing changes.
      stack_lint_report:
        type: str
        default: ""
        description: A JSON file on the controller for the lint's findings.
      stack_lint_remarks:
        type: list
        elements: dict
        default: []
        description: Further findings for the lint, from reading the stack's files.
      stack_image_info:
        type: list
        elements: dict
        default: []
        description: Results of C(_image_info). The lint compares their platforms with the nodes.
      stack_lint_rules:
        type: dict
        default: {}
        description: The lint's settings, as under C(lint) in a stack's C(definition.yml).
      stack_pipeline:
        type: int
        default: 0
        description: The number of the CI pipeline that releases, or 0. It is rejected after a release by a higher one, unless O(stack_force=true).
      stack_recovery:
        type: dict
        default: {}
        description: Set by C(recover.yml). The release of a stack under C(restores) restores its data first.
      stack_fill:
        type: dict
        default: {}
        description: The volumes that C(fill.yml) restores, and their hosts.
      stack_registries:
        type: list
        elements: str
        default: ["*"]
        description: Registries whose login is passed to the services for pulling; C(*) for all.
      stack_releases_kept:
        type: int
        default: 10
        description: The number of release records to keep. The current release and its rollback target are always kept.
      stack_who:
        type: str
        description: The name recorded as the author of the release. The default is the user on the controller.
