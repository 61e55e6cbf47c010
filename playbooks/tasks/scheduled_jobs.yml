---
- name: Install the timer where it is needed
  vars:
    scheduled_jobs_host_info: "{{ preflight_host }}"
    scheduled_jobs_logins: "{{ __registries_tried + ([__own_login] if __run.managed_registry else [])
      if inventory_hostname in __managers else [] }}"
    scheduled_jobs_repair_endpoints: "{{ hostvars[__managers[0]].swarm_repair_endpoints | default(true) | bool }}"
    # A pipeline's deploy may have other receivers, so only site.yml sets those of the nodes.
    scheduled_jobs_receivers: "{{ lookup('monsterstack.swarm._release_plays', 'receivers') if release_judges_first | default(false) else none }}"
    __is_watched: "{{ '/usr/local/lib/swarm-jobs/receivers.json' in preflight_host.files if scheduled_jobs_receivers is none
      else scheduled_jobs_receivers is truthy }}"
    __has_timer: "{{ inventory_hostname in __managers or scheduled_jobs_repair_endpoints or __is_watched }}"
    __own_login:
      address: "{{ __run.registry }}"
      username: "{{ registry_user | default('swarm') }}"
      password: "{{ registry_password if registry_password is defined
        else lookup('monsterstack.swarm.credential', 'registry_password', folder=credentials_folder) }}"
  block:
    - name: Leave out the hosts whose timer is up to date
      ansible.builtin.import_role:
        name: monsterstack.swarm.scheduled_jobs
        tasks_from: leave_out.yml
        rolespec_validate: false
      when: __has_timer

    - name: Install or remove the timer
      ansible.builtin.include_role:
        name: monsterstack.swarm.scheduled_jobs
        tasks_from: "{{ 'main' if __has_timer else 'remove' }}.yml"
        rolespec_validate: false
