---
- name: Install the timer where it is needed
  ansible.builtin.include_role:
    name: monsterstack.swarm.scheduled_jobs
    tasks_from: "{{ 'main' if inventory_hostname in __managers or scheduled_jobs_repair_endpoints else 'remove' }}.yml"
    rolespec_validate: false
  vars:
    scheduled_jobs_host_info: "{{ survey_host }}"
    scheduled_jobs_logins: "{{ __registries_tried + ([__own_login] if __run.managed_registry else [])
      if inventory_hostname in __managers else [] }}"
    scheduled_jobs_repair_endpoints: "{{ hostvars[__managers[0]].swarm_repair_endpoints | default(true) | bool }}"
    __own_login:
      address: "{{ __run.registry }}"
      username: "{{ registry_user | default('swarm') }}"
      password: "{{ registry_password if registry_password is defined
        else lookup('monsterstack.swarm.credential', 'registry_password', folder=credentials_folder) }}"
