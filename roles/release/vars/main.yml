---
# What --tags and --skip-tags leave of a release: the lock has the tag `always`.
__release_parts: "{{ [] if 'stack' in ansible_skip_tags
  else ['images', 'stack', 'tagged', 'all'] | select('in', ansible_run_tags) | list }}"
# Whether what runs was evaluated already, because nothing of it is to be released.
__release_settled: "{{ stack_plan.request.purpose | default('') == 'evaluate' and stack_plan.work.settled }}"
__release_builds: "{{ not release_recorded and images_mode | default('build') == 'build' and build | default(true) | bool }}"
# Whether no service of the stack published the probe's port when the facts were gathered.
__release_new_port: "{{ __inputs.port | int not in (preflight_host.stacks[__stack].services | default({})).values()
  | map(attribute='ports', default=[]) | flatten | map(attribute='published') }}"
# Whether the configuration is resolved from preflight's facts. The call that locks the stack then checks that they still hold.
__release_begins_from_facts: "{{ preflight_host.releases[__stack].fingerprint is defined and guard_running is not defined
  and not (ansible_check_mode or release_judges_first or ansible_skip_tags) and 'all' in ansible_run_tags
  and __stack ~ '_lock' not in preflight_host.locks and 'monsterstack.swarm.lock' not in preflight_host.locks }}"
