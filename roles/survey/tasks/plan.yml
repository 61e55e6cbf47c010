---
# After the look, and in the same play: Ansible goes on after a refusal if a host of the play was lost in an earlier one.
# Each task is done once, so a further host costs none.
- name: Refuse what these hosts cannot do
  ansible.builtin.import_tasks: hosts.yml
  run_once: true

# What is restored has a plan of its own, and nobody to work through yet.
- name: End here for a restore
  ansible.builtin.meta: end_play
  when: survey_restore

- name: Decide who makes and who joins the cluster
  ansible.builtin.import_tasks: decide.yml

- name: See whether this controller has what the cluster was made with
  ansible.builtin.import_tasks: credentials.yml
  run_once: true

- name: Find the hosts with work
  ansible.builtin.import_tasks: work.yml

# The first that answers: what a run leaves on it is found there by the next one.
- name: Work through the manager {{ (survey_plan | default({})).primary | default('', true) }}
  ansible.builtin.add_host:
    name: "{{ item.0 }}"
    groups: "{{ item.1 }}"
  loop: "{{ [[survey_plan.primary, ['swarm_primary'] + __survey_marks]] + __survey_storage_work + __survey_address_work }}"
  loop_control:
    label: "{{ item.0 }}: {{ item.1 | join(', ') }}"
  changed_when: false
  # A lint works through nobody where there is no cluster: it takes the inventory then.
  when: survey_plan.exists or not survey_lint

- name: End here where nothing else has to be done before the work
  ansible.builtin.meta: end_play
  when: not ('needs_lock' in groups or __several_stacks or survey_started and __stack_stopped)

- name: Do what else has to be done before the work
  ansible.builtin.include_tasks:
    file: needed.yml
    apply:
      tags: [always]
  tags: [always]
