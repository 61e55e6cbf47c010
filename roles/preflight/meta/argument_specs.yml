---
argument_specs:
  main:
    short_description: Looks at every host once and refuses what cannot work
    description:
      - The part of C(playbooks/preflight.yml) that works on the hosts; reads C(playbooks/vars/common.yml) of the play.
      - Registers C(preflight_host), C(preflight_inputs), C(preflight_plan), C(preflight_credentials_plan) and C(preflight_work), and puts the manager
        that the run works through into the group C(swarm_primary).
    options:
      preflight_operation:
        type: str
        default: ""
        description: The playbook that was typed, without C(.yml), by whose rules the command line is judged.
      preflight_parts:
        type: list
        elements: str
        default: []
        description: Tags of the operation's parts, by which the command line is judged.
      preflight_reads_stack:
        type: bool
        default: false
        description: Whether the operation needs the stack's C(definition.yml), which is judged with the command line then.
      preflight_start:
        type: bool
        default: false
        description: Whether engines that are installed and stand still are started.
      preflight_unlock:
        type: bool
        default: false
        description: Whether to unlock managers and extend expired node certificates.
      preflight_services:
        type: bool
        default: true
        description: Whether the managers are asked for their services too.
      preflight_join:
        type: bool
        default: false
        description: Whether the plan makes hosts join and gives them their roles and labels.
      preflight_remove:
        type: bool
        default: false
        description: Whether the named nodes leave the cluster.
      preflight_replace:
        type: bool
        default: false
        description: Whether the named machines were installed anew.
      preflight_turns:
        type: bool
        default: false
        description: Whether the named nodes, or all, are taken out of work one after the other.
      preflight_stacks:
        type: bool
        default: false
        description: Whether the run is about all stacks of the inventory's list, unless one is named.
      preflight_cluster:
        type: bool
        default: false
        description: Whether there has to be a cluster already.
      preflight_from_record:
        type: bool
        default: false
        description: Whether errors in the stack's files are only warnings, because the run does not deploy them.
      preflight_recovers:
        type: bool
        default: false
        description: Whether the run releases as part of a restore or a recovery.
      preflight_started:
        type: bool
        default: false
        description: Whether the stack must not be stopped.
      preflight_resumes:
        type: bool
        default: false
        description: Whether the run starts stopped services.
      preflight_routes:
        type: bool
        default: false
        description: Whether to find the hosts of the stack's routes that the running edge has no certificate for.
      preflight_restore:
        type: bool
        default: false
        description: Whether a backup brings its own plan.
      preflight_credentials:
        type: bool
        default: false
        description: Whether the credentials that the cluster was made with are needed.
      preflight_ending:
        type: bool
        default: false
        description: Whether the stack ends, so that secrets that nobody else has would go with it.
      preflight_release:
        type: bool
        default: false
        description: Whether services are released, so that they must find a place and logins at registries last.
      preflight_short:
        type: bool
        default: false
        description: Whether the run changes only one stack's services, and so needs fewer facts.
      preflight_lint:
        type: bool
        default: false
        description: Whether what the stack cannot do on these hosts is left to the linter.
      preflight_offline:
        type: bool
        default: false
        description: Whether no host is asked, so that there is no plan and nobody to work through.
      preflight_skip_unreachable:
        type: bool
        default: false
        description: Whether unreachable hosts are left out with a warning. A run that applies one of O(preflight_roles) still fails for them.
      preflight_roles:
        type: list
        elements: str
        choices: [docker_engine, swarm, registry, shared_storage, virtual_address, volume_backup]
        default: []
        description: Roles whose work is planned.
      preflight_lock:
        type: str
        default: ""
        choices: ["", cluster, changes]
        description: Whether the cluster is locked, always or only where the plan changes something.
