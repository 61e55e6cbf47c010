---
- name: Print the summary
  monsterstack.swarm._controller:
    call: release_summary.print_summary
    arguments:
      record: "{{ stack_record | default({}) }}"
      inputs: "{{ __inputs }}"
      nodes: "{{ __present }}"
      summary:
        asked: "{{ tag is defined }}"
        running: "{{ __stack_running }}"
        cluster: {workers: "{{ __cluster.workers }}", zones: "{{ __cluster.zones }}"}
        credentials: "{{ credentials_folder }}"
        given: "{{ __inputs.given_secrets }}"
        differs: "{{ stack_plan.work.changes | default(false)
          or (stack_plan.work.prepare.databases | default(false) and stack_provided.changed | default(false)) }}"
        scheduled: "{{ stack_plan.request.config.schedule | default({}) | list }}"
        is_instance: "{{ __instance }}"
        is_restore: "{{ archive_opened is defined }}"
      images: "{{ stack_plan.request.config.images if stack_plan is defined else images_resolved | default(__inputs.known) }}"
      sources: "{{ images_sources_dir if __release_builds else '' }}"
      registry: "{{ __run.registry if __run.managed_registry else '' }}"
      standby: "{{ hostvars[preflight_plan.primary | default(inventory_hostname)].preflight_changed_nodes.releases[__stack].standby
        | default(preflight_host.releases[__stack].standby) | default({}) }}"
      lost: "{{ __release_probed.report.failed | default(0) if __run.fail_on_loss else 0 }}"
  register: release_summary
