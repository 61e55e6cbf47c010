---
# Swarm rolls back services, not releases, and a task without a place waits for ever. So the last good release is
# deployed whole; what it used is kept until a release converges.
- name: Rollback | To the last good release
  block:
    - name: Rollback | Save a copy of what the new tasks wrote outside their volumes
      monsterstack.swarm._container_save:
        call: save
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          services: "{{ stack_plan.plan | dict2items | rejectattr('value.action', 'equalto', 'unchanged') | map(attribute='key') }}"
      loop: "{{ stack_plan.request.config.nodes.values() | list }}"
      delegate_to: "{{ item }}"

    - name: Rollback | Give the databases their old passwords
      ansible.builtin.include_tasks: passwords.yml
      vars:
        __stack_password_step: undone
      when: stack_plan.passwords is defined

    # A rollback has no start order, and a writer may exit without its database.
    - name: Rollback | Start the database that the bad release was to replace
      ansible.builtin.include_tasks: start.yml
      vars:
        stack_services: ["{{ __stack_database.service }}"]
      when: __stack_database is truthy

    - name: Rollback | Read the last good release
      monsterstack.swarm._stack_release:
        call: read
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          release: "{{ stack_plan.work.current.number }}"
          volumes: "{{ stack_plan.request.config.volumes }}"
          recreate: "{{ stack_plan.obstacles.services | default([]) }}"
          gate_before: "{{ stack_plan.gate_before | default(omit, true) }}"
      register: __stack_last

    - name: Rollback | Restore its stack file
      monsterstack.swarm._files:
        call: write_private
        arguments:
          path: "{{ stack_plan.request.folder }}/compose.yml"
          text: "{{ stack_record.head ~ lookup('monsterstack.swarm._with_passwords', __stack_last.redeployable_text, as_variables=true) }}"

    - name: Rollback | Remove what Swarm cannot update in place
      monsterstack.swarm._stack_obstacles:
        call: clear
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          obstacles: "{{ __stack_last.obstacles }}"
      when: __stack_last.obstacles | default({}) | length > 0

    # Also those that an interrupted run had begun. By name: `docker stack deploy --prune` would run jobs again.
    - name: Rollback | Remove the services that the bad release added
      community.docker.docker_swarm_service:
        name: "{{ stack_plan.work.stack }}_{{ item }}"
        state: absent
      loop: "{{ (stack_plan.services + stack_plan.unjudged | reject('in', stack_plan.unrecorded_jobs)) | unique | reject('in', __stack_last.services) }}"
      register: __stack_gone
      until: __stack_gone is success
      retries: "{{ __stack_retries }}"
      delay: "{{ __stack_pause }}"

    - name: Rollback | Remove the files that the bad release added to mounted folders
      monsterstack.swarm._stack:
        call: remove_mount_points
        arguments:
          volumes: "{{ stack_plan.work.prepare.mount_points.added }}"
      loop: "{{ stack_plan.request.config.nodes.values() | list if stack_plan.work.prepare.mount_points.added else [] }}"
      delegate_to: "{{ item }}"
      vars:
        __skip_unreachable: true

    # nginx exits at its start while an upstream has no healthy task.
    - name: Rollback | Deploy all but the application's own proxy
      ansible.builtin.include_tasks: deploy_text.yml
      vars:
        __stack_what: Roll back the services behind the proxy
        __stack_text: "{{ __stack_last.first.text | monsterstack.swarm._held(stack_plan.work.prepare.holds) }}"
      when: __stack_last.first is defined

    - name: Rollback | Wait for the services behind the proxy
      monsterstack.swarm.stack_verdict:
        stack: "{{ stack_plan.work.stack }}"
        timeout: "{{ __stack_last.first.seconds }}"
        services: "{{ __stack_last.first.services }}"
        before: "{{ __stack_last.versions }}"
        fail: false
      when: __stack_last.first is defined

    - name: Rollback | Deploy the last good release
      ansible.builtin.import_tasks: deploy_text.yml
      vars:
        __stack_what: Roll back to the last good release
        __stack_text: "{{ __stack_last.handed_over | monsterstack.swarm._held(stack_plan.work.prepare.holds) }}"

    - name: Rollback | Reopen the site after a database's move, once it responds
      monsterstack.swarm._database_reopen:
        call: reopen
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          services: "{{ __stack_last.services | reject('in', stack_plan.ill) }}"
          before: "{{ __stack_last.versions }}"
          patience: "{{ stack_patience }}"
      when: __stack_database is truthy

    - name: Rollback | Wait for the services to converge
      monsterstack.swarm.stack_verdict:
        stack: "{{ stack_plan.work.stack }}"
        # A short stack_timeout for the new release must not cut the rollback short.
        timeout: "{{ [stack_plan.request.timeout, __stack_last.seconds_needed] | max }}"
        services: "{{ __stack_last.services }}"
        ill_before: "{{ stack_plan.ill | select('in', __stack_last.services) }}"
        before: "{{ __stack_last.versions }}"
        fail: false
      register: __stack_restored

    - name: Rollback | Restore the spread
      monsterstack.swarm._service_spread:
        call: restore_spread
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          before: "{{ stack_plan.work.finish.spread }}"
      when: __stack_restored.verdict == 'converged' and stack_plan.work.finish.spread | length > 0

    # Otherwise the next release would take the older digests from the record.
    - name: Rollback | Record the newer images of services with data
      monsterstack.swarm._stack_release:
        call: record_rollback
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          release: "{{ stack_plan.work.current.number }}"
          who: "{{ stack_plan.request.who }}"
          keep: "{{ stack_plan.request.releases_kept }}"
      when: __stack_last.newer_images is defined and __stack_restored.verdict == 'converged'
  rescue:
    - name: Rollback | Keep the error for the outcome
      ansible.builtin.set_fact:
        __stack_restored: "{{ ansible_failed_result }}"
      no_log: true  # Docker's errors quote environment values
