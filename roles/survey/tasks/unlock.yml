---
- name: Unlock the manager
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
    tasks_from: unlock.yml
  vars:
    # Before the survey could take over what an earlier version kept elsewhere.
    swarm_credentials_dir: "{{ __run.folders.earlier_credentials
      if __run.folders.own_credentials is not directory and __run.folders.earlier_credentials is directory else credentials_folder }}"

- name: Gather its facts again
  ansible.builtin.import_tasks: look.yml
