---
# Called by name, for the hosts that stand for several stacks: what was asked for the first of them already, now for
# each, and whether they go together.
- name: Refuse what cannot work
  ansible.builtin.import_tasks: inventory.yml

- name: Refuse what these hosts cannot do
  ansible.builtin.import_tasks: hosts.yml

- name: See whether this controller has what the cluster was made with
  ansible.builtin.import_tasks: credentials.yml

- name: Refuse stacks that do not go together
  monsterstack.swarm.preflight:
    stage: together
    managers: "{{ __managers }}"
    workers: "{{ __workers }}"
    stacks: "{{ dict(ansible_play_hosts | map('extract', hostvars, 'stack')
      | zip(ansible_play_hosts | map('extract', hostvars, ['survey_fits', 'services']))) }}"
    pins: "{{ __pins }}"
    ignore: "{{ __inputs_all.values() | map(attribute='lint.ignore', default={}) | map('list') | flatten }}"
    fail: "{{ not __force }}"
  run_once: true
