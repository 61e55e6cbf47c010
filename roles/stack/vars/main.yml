---
__stack_compose_file: "{{ stack_dir }}/{{ stack_name }}/compose.yml"
__stack_handed_file: "{{ stack_dir }}/{{ stack_name }}/rollout.json"
__stack_before_file: "{{ stack_dir }}/{{ stack_name }}/before.json"
__stack_secret_names: "{{ stack_secrets | monsterstack.swarm.secret_names(stack_name, stack_secret_key,
  stack_running.adopted | default({})) | combine(stack_secrets_kept) }}"
__stack_config_names: "{{ stack_configs | monsterstack.swarm.secret_names(stack_name, stack_secret_key,
  stack_running.adopted | default({}), kind='config') }}"
__stack_template_rendered: "{{ lookup('ansible.builtin.template', stack_template, template_vars={'stack_name': stack_name,
  'settings': stack_settings, 'image': stack_images,
  'cluster': stack_cluster, 'release': {'tag': stack_release_tag},
  'secret_names': __stack_secret_names}) }}"
__stack_document_head: |
  # Written by monsterstack.swarm: edits are lost with its next run.
  # The release {{ stack_release_tag }} of the stack {{ stack_name }}. By hand, on a manager:
  #   docker stack deploy --with-registry-auth --resolve-image never -c THIS_FILE {{ stack_name }}
__stack_document_text: "{{ __stack_document_head ~ stack_document | monsterstack.swarm.complete_stack(images=stack_images,
  settings=stack_settings, secrets=__stack_secret_names, configs=__stack_config_names,
  routes=stack_cluster.routes | default(none), encryption=stack_cluster.encryption | default(true), as_text=true) }}"
# A recorded release is written as it was recorded, not made from today's template.
__stack_recorded_head: |
  # Written by monsterstack.swarm from its record of an earlier release: edits are lost with its next run.
  #   docker stack deploy --with-registry-auth --resolve-image never -c THIS_FILE {{ stack_name }}
__stack_recorded_text: "{{ __stack_recorded_head ~ __stack_recorded.redeployable_text }}"
# Looked up: Ansible evaluates every variable that a template names, also in a branch that is not taken.
__stack_rendered: "{{ lookup('ansible.builtin.vars', '__stack_recorded_text' if stack_recorded | int > 0
  else '__stack_document_text' if stack_document else '__stack_template_rendered') }}"
# Full names of the release's secrets, as plan.yml has noted them.
__stack_secrets_wanted: "{{ __stack_secrets_planned.values() | list }}"
__stack_secrets_missing: "{{ __stack_secrets_wanted | reject('in', stack_running.secrets) | list | length > 0 }}"
# Secrets that earlier releases of this stack left. What a service still uses is removed by nobody.
__stack_secrets_old: "{{ stack_running.own_secrets | default(stack_running.secrets)
  | select('match', '^' ~ stack_name | regex_escape ~ '_.+_[0-9a-f]{12}$')
  | reject('in', __stack_secrets_wanted) | list }}"
# A service that gets a login gets new tasks, also if it was deployed by hand and nothing else of it changes.
__stack_needs_login: "{{ '*' in stack_registries or stack_plan.registries | select('in', stack_registries) | length > 0 }}"
__stack_compose_differs: "{{ stack_host_info.files[__stack_compose_file] | default('') != stack_plan.compose_sha256 }}"
# The compose file on the manager is for people and comes with a release: a manager that takes over has none, and the registry
# may be on the one that is gone.
__stack_changes: "{{ stack_plan.deploy_needed or __stack_secrets_missing }}"
__stack_other_images: "{{ stack_plan.plan | dict2items | selectattr('value.reasons', 'defined') | selectattr('value.reasons', 'contains', 'image')
  | map(attribute='key') }}"
__stack_unjudged: "{{ stack_plan.plan | dict2items | selectattr('value.unjudged', 'defined') | selectattr('value.unjudged')
  | map(attribute='key') }}"
# A recorded release gets the numbers of replicas that there are now: its own may be too few for the visitors of today, and so
# may be those that scale.yml set last week.
__stack_counted: "{{ stack_running.running | default({}) | dict2items | selectattr('value.replicas') | items2dict }}"
__stack_replicas: "{{ dict(stack_scale.keys() | zip(stack_scale.values() | map(attribute='replicas')))
  | combine(dict(__stack_counted.keys() | zip(__stack_counted.values() | map(attribute='replicas')))) }}"
# What Swarm cannot update in place.
__stack_obstacles: "{{ stack_plan.obstacles | default({}) if stack_plan.deploy_needed and not ansible_check_mode else {} }}"

# Whether Swarm gets something else than the compose file: another pace, or no jobs that ran already.
__stack_hands_other: "{{ stack_plan.deploy_needed and stack_plan.handed_over is not none }}"
__stack_has_pace: "{{ stack_plan.deploy_needed and stack_plan.pace is not none }}"
__stack_is_canary: "{{ __stack_has_pace and stack_canary | length > 0 }}"
# Nothing seen of a canary is not good.
__stack_canary_bad: "{{ __stack_is_canary and not __stack_cut and (__stack_watched | default({})).verdict | default('good') != 'good' }}"
__stack_converged: "{{ stack_result.verdict == 'converged' and not __stack_canary_bad and not __stack_cut }}"
# A node through which nothing at all comes, while all others answer rightly, is no fault of the release;
# nor is a controller that reaches none, while the manager gets right answers.
__stack_smoke_bad: "{{ (__stack_smoked | default({})) is failed and (__stack_smoked.wrong | default(true)) }}"
__stack_good: "{{ __stack_converged and not __stack_smoke_bad }}"
__stack_smoke_now: "{{ stack_smoke | monsterstack.swarm._on_serving_nodes(stack_smoke.nodes | default([]), stack_nodes,
  stack_result.ports | default({})) }}"
__stack_smokes: "{{ stack_smoke.checks | default([]) | length > 0 and not ansible_check_mode }}"
# For judge.yml, which deploys nothing: whether nothing is wrong, of the stack or beside it.
__stack_well: "{{ stack_result.verdict == 'converged' and stack_result.ill_before | length == 0 and (__stack_smoked | default({})) is not failed }}"
__stack_verdict: "{{ 'rolled_back' if __stack_canary_bad
  else 'failed' if __stack_cut or (__stack_converged and __stack_smoke_bad) else stack_result.verdict }}"
# For the stack's own tasks: a release that ended before anything could be judged has failed.
__stack_became: "{{ __stack_verdict if stack_result.verdict is defined else 'failed' }}"

# What passes by itself, while the managers choose another leader or somebody else writes too.
__stack_passes: "code = (Unavailable|DeadlineExceeded|Canceled)|[Ll]eader|proposal dropped|out of sequence|deadline exceeded|\
  transport is closing|connection reset|Is the docker daemon running"
__stack_tries: 6
__stack_pause: 5  # seconds between two of them
# Whether what docker_stack answered (`__stack_answer`; tasks after the release name their own) is
# Swarm's own word: a code and a reason. Without them the module itself failed, and the same is
# handed over again. Seen: Ansible's run_command loses what a slow client prints in the moment in
# which it ends, and then there is no code, or the code 0.
__stack_answer: "{{ __stack_deployed | default({}) }}"
__stack_is_word: "{{ __stack_answer.rc | default(0) != 0 and __stack_answer.stderr | default('', true) | trim | length > 0 }}"
__stack_settled: "{{ __stack_answer is success or (__stack_is_word and __stack_answer.stderr is not search(__stack_passes)) }}"
__stack_refusal: "{{ __stack_deployed | default({}) | monsterstack.swarm._docker_error(stack_plan) }}"
# An attempt that seemed to fail may have changed everything, and then the next one changes nothing.
__stack_took: "{{ __stack_answer is changed or __stack_answer.attempts | default(1) > 1 }}"
# Whether Swarm refused the release half-way.
__stack_cut: "{{ stack_plan.deploy_needed and (__stack_deployed | default({})) is failed }}"

# Tasks that failed, on nodes that the inventory has.
__stack_to_ask: "{{ stack_result.ended | default([]) | selectattr('node', 'in', stack_nodes) }}"
__stack_unpulled: "{{ stack_result.unpulled | default([]) | selectattr('node', 'in', stack_nodes) }}"

# What became of the release, for people.
__stack_said: |-
  Release {{ stack_release_tag }} of the stack {{ stack_name }}: {{ 'canary rejected' if __stack_canary_bad else
    ('refused by Swarm' if __stack_is_word else 'not handed to Swarm whole') if __stack_cut
    else __stack_verdict | replace('_', ' ') }}.
  {% if __stack_canary_bad %}{{ __stack_watched.why }}
  {% elif __stack_cut %}{{ __stack_refusal }}
  {% elif __stack_converged %}
  {% for line in __stack_smoked.findings | default([__stack_smoked.msg]) %}
  {{ line }}
  {% endfor %}
  {% endif %}
  {% for line in stack_result.report %}
  {{ line }}
  {% endfor %}

# For move.yml: its plan, and the one or two nodes that copy, the sender first.
__stack_move: "{{ __stack_move_plan.move }}"
__stack_move_nodes: "{{ [__stack_move.sender, __stack_move.receiver] | select | unique }}"
__stack_move_network: monsterstack-move
