---
# By what host_info saw: in the survey, and once more after waiting for others.
- name: Decide who makes and who joins the cluster
  monsterstack.swarm.cluster_plan:
    managers: "{{ __managers }}"
    workers: "{{ __workers }}"
    pins: "{{ __pins | list }}"
    stacks_dir: "{{ __stacks_dir }}"
    labels: "{{ survey_join or survey_remove }}"
    remove: "{{ __named_nodes if survey_remove else [] }}"
    replace: "{{ __named_nodes if survey_replace else [] }}"
    dead: "{{ dead | default(false) | bool }}"
    lose_data: "{{ data | default('') == 'lost' }}"
    joins: "{{ survey_join }}"
    needs_cluster: "{{ survey_cluster }}"
    works_on: "{{ __named_nodes if survey_turns else omit }}"
    unlocks: "{{ survey_unlock and ansible_check_mode }}"
  register: survey_plan
  run_once: true
