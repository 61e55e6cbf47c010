---
# volume_restore.yml reads the mounts from services. Placeholders have those mounts, and no tasks.
- name: Deploy the placeholders
  monsterstack.swarm._recovery:
    step: placeholders
    results: {plan: "{{ __plan }}"}
  run_once: true

- name: Read the placeholders
  monsterstack.swarm._recovery_state:
    describe: true
  register: __deployed
  no_log: true  # a command or a volume's options may have a password
  delegate_to: "{{ __manager }}"
  run_once: true

- name: Inspect the volumes
  ansible.builtin.import_tasks: recover_inspect.yml
  vars:
    __inspected_stacks: "{{ __plan.restores }}"

- name: Decide which volumes are restored
  monsterstack.swarm._recovery:
    step: choose
    results:
      record: "{{ __deployed.record }}"
      volumes: "{{ __mounted.volumes }}"
      found: "{{ __all_found }}"
      existing: "{{ existing | default('') }}"
  register: __chosen
  run_once: true

- name: Restore the chosen volumes
  block:
    - name: Pull the images that load the dumps
      monsterstack.swarm._recovery_data:
        state: described
        volumes: "{{ __chosen.volumes }}"
        placeholders: "{{ __deployed.placeholders }}"
        logins: "{{ __registries_tried + ([__own_login] if __run.managed_registry else []) }}"
      vars:
        __own_login:
          address: "{{ __run.registry }}"
          username: "{{ registry_user | default('swarm') }}"
          password: "{{ registry_password if registry_password is defined
            else lookup('monsterstack.swarm.credential', 'registry_password', folder=credentials_folder) }}"

    - name: Restore each stack's volumes
      monsterstack.swarm._recovery:
        step: restore
        results:
          runs: "{{ __chosen.runs }}"
          source: {snapshot: "{{ snapshot | default('') }}", from_cluster: "{{ from_cluster | default('') }}"}
      run_once: true
  always:
    - name: Remove the containers and the empty volumes of the restore
      monsterstack.swarm._recovery_data:
        state: cleaned
        since: "{{ __deployed.record.began }}"
