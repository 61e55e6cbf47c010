---
- name: Take together what this run means by the stack
  ansible.builtin.import_tasks: inputs.yml
  run_once: true
  tags: [always]

- name: End here where no host is asked
  ansible.builtin.meta: end_play
  when: survey_offline
  tags: [always]

- name: Look at each host once
  ansible.builtin.import_tasks: look.yml
  tags: [always]

# Included, because a skipped task would overwrite what was registered above.
- name: Wake the engines that are stopped, and the managers that wait for their key
  ansible.builtin.include_tasks:
    file: wake.yml
    apply:
      tags: [always]
  when: __survey_asleep
  tags: [always]

- name: Refuse what these hosts cannot do
  ansible.builtin.import_tasks: hosts.yml
  run_once: true
  tags: [always]

- name: Decide who makes and who joins the cluster
  ansible.builtin.import_tasks: decide.yml
  # What is restored has a plan of its own, and nobody to work through yet.
  when: not survey_restore
  tags: [always]

- name: See whether this controller has what the cluster was made with
  ansible.builtin.import_tasks: credentials.yml
  run_once: true
  when: not survey_restore
  tags: [always]

# The first that answers: what a run leaves on it is found there by the next one.
- name: Work through the manager {{ (survey_plan | default({})).primary | default('', true) }}
  ansible.builtin.add_host:
    name: "{{ survey_plan.primary }}"
    # A cluster that changes is work for site.yml, whose plays pass over hosts without any.
    groups: "{{ ['swarm_primary'] + (['has_work'] if survey_lock == 'changes' and __cluster_work else []) }}"
  changed_when: false
  # A lint works through nobody where there is no cluster: it takes the inventory then.
  when: not survey_restore and (survey_plan.exists or not survey_lint)
  tags: [always]

# Included, because a quiet run of site.yml needs none of it.
- name: Do what else has to be done before the work
  ansible.builtin.include_tasks:
    file: needed.yml
    apply:
      tags: [always]
  when: survey_started and __stack_stopped or __survey_locks or __several_stacks
  tags: [always]
