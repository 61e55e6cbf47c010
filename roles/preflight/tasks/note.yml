---
# Called by name, on the manager of a new cluster. Which cluster the credentials belong to, beside them: another one's run with them is refused.
- name: Read the new cluster's ID
  community.docker.docker_swarm_info:
  register: __preflight_made
  no_log: true  # the answer holds the join tokens

- name: Record the project as the owner
  monsterstack.swarm._swarm:
    call: record_owners
    arguments:
      wanted: "{{ dict.fromkeys(['(cluster)'] + __inputs_all | reject('eq', 'edge') | list, project_name | string) }}"
  when: project_name | default('', true) | string | length > 0

- name: Save the cluster's ID in the credentials folder
  ansible.builtin.copy:
    content: "{{ item.lines | join('\n') }}\n"
    dest: "{{ credentials_folder }}/{{ item.file }}"
    mode: "0600"
  loop:
    - {file: cluster_id, lines: ["{{ __preflight_made.swarm_facts.ID }}"]}
    - {file: cluster_hosts, lines: "{{ preflight_credentials_plan.hosts }}"}
  loop_control:
    label: "{{ item.file }}"
  # There is no folder where the inventory gives every value.
  when: credentials_folder is directory
  delegate_to: localhost
  become: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
