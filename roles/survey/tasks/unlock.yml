---
- name: Unlock it
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
    tasks_from: unlock.yml
  vars:
    # Before the survey could take over what an earlier version kept elsewhere.
    swarm_credentials_dir: "{{ __credentials_earlier if __credentials_folder is not directory and __credentials_earlier is directory
      else credentials_folder }}"

- name: Look at it again
  ansible.builtin.import_tasks: look.yml
