---
# What --tags and --skip-tags leave of a release: what the role guard does itself has no tags of its own.
__release_parts: "{{ [] if 'stack' in ansible_skip_tags
  else ['images', 'stack', 'tagged', 'all'] | select('in', ansible_run_tags) | list }}"
# Whether what runs was judged already, because nothing of it is to be released.
__release_judged: "{{ release_judges_first and (stack_result | default({})).verdict is defined }}"
__release_probed: "{{ probe | default(release_probe or __run.fail_on_loss) | bool and __endpoint.probe_possible and __release_parts not in [[], ['images']] }}"
# Whether no service of the stack published the probe's port when the survey looked.
__release_new_port: "{{ __inputs.port | int not in (survey_host.stacks[__stack].services | default({})).values()
  | map(attribute='ports', default=[]) | flatten | map(attribute='published') }}"
