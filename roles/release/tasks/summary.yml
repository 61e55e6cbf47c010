---
- name: Summary
  monsterstack.swarm.say:
    lines: "{{ stack_result | monsterstack.swarm.release_summary(stack=__stack,
      tag=__inputs.tag, asked=tag is defined, running=__stack_running, scale=__inputs.scale, dry=ansible_check_mode,
      deployed=stack_plan.deploy_needed, files=__inputs,
      credentials=credentials_folder, given=__inputs.given_secrets, is_instance=__instance,
      hostvars=hostvars, nodes=__present, port=__inputs.port | int, cluster=__stack_cluster) }}"
  register: release_summary
  when: stack_result.verdict is defined  # else it was not judged: something is to be released, with the lock
  tags: [stack]
