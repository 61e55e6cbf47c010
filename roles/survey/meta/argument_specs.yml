---
argument_specs:
  main:
    short_description: Looks at every host once and refuses what cannot work
    description:
      - The part of C(playbooks/preflight.yml) that works on the hosts; reads C(playbooks/vars/common.yml) of the play.
      - Registers C(survey_host), C(survey_inputs), C(survey_plan), C(survey_credentials_plan) and C(survey_work), and puts the manager
        that the run works through into the group C(swarm_primary).
    options:
      survey_operation:
        type: str
        default: ""
        description: The playbook that was typed, without C(.yml), by whose rules the command line is judged.
      survey_parts:
        type: list
        elements: str
        default: []
        description: Tags of the operation's parts, by which the command line is judged.
      survey_reads_stack:
        type: bool
        default: false
        description: Whether the operation needs the stack's C(definition.yml), which is judged with the command line then.
      survey_start:
        type: bool
        default: false
        description: Whether engines that are installed and stand still are started.
      survey_unlock:
        type: bool
        default: false
        description: Whether to unlock managers and extend expired node certificates.
      survey_services:
        type: bool
        default: true
        description: Whether the managers are asked for their services too.
      survey_join:
        type: bool
        default: false
        description: Whether the plan makes hosts join and gives them their roles and labels.
      survey_remove:
        type: bool
        default: false
        description: Whether the named nodes leave the cluster.
      survey_replace:
        type: bool
        default: false
        description: Whether the named machines were installed anew.
      survey_turns:
        type: bool
        default: false
        description: Whether the named nodes, or all, are taken out of work one after the other.
      survey_stacks:
        type: bool
        default: false
        description: Whether the run is about all stacks of the inventory's list, unless one is named.
      survey_cluster:
        type: bool
        default: false
        description: Whether there has to be a cluster already.
      survey_from_record:
        type: bool
        default: false
        description: Whether errors in the stack's files are only warnings, because the run does not deploy them.
      survey_recovers:
        type: bool
        default: false
        description: Whether the run releases as part of a restore or a recovery.
      survey_started:
        type: bool
        default: false
        description: Whether the stack must not be stopped.
      survey_resumes:
        type: bool
        default: false
        description: Whether the run starts stopped services.
      survey_routes:
        type: bool
        default: false
        description: Whether to find the hosts of the stack's routes that the running edge has no certificate for.
      survey_restore:
        type: bool
        default: false
        description: Whether a backup brings its own plan.
      survey_credentials:
        type: bool
        default: false
        description: Whether the credentials that the cluster was made with are needed.
      survey_ending:
        type: bool
        default: false
        description: Whether the stack ends, so that secrets that nobody else has would go with it.
      survey_release:
        type: bool
        default: false
        description: Whether services are released, so that they must find a place and logins at registries last.
      survey_lint:
        type: bool
        default: false
        description: Whether what the stack cannot do on these hosts is left to the linter.
      survey_offline:
        type: bool
        default: false
        description: Whether no host is asked, so that there is no plan and nobody to work through.
      survey_skip_unreachable:
        type: bool
        default: false
        description: Whether unreachable hosts are left out with a warning. A run that applies one of O(survey_roles) still fails for them.
      survey_roles:
        type: list
        elements: str
        choices: [docker_engine, swarm, registry, shared_storage, virtual_address, volume_backup]
        default: []
        description: Roles whose work is planned, by P(monsterstack.swarm._work_plan#module).
      survey_lock:
        type: str
        default: ""
        choices: ["", cluster, changes]
        description: Whether the cluster is locked, always or only where the plan changes something.
