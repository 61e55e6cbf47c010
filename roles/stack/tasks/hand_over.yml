---
# deploy.yml, for callers that have nothing to add to its error.
- name: Hand over | Deploy
  block:
    - name: Hand over | The file
      ansible.builtin.import_tasks: deploy.yml
  rescue:
    - name: Hand over | Print the error
      monsterstack.swarm.say:
        refuse: true
        lines: "{{ ansible_failed_result | monsterstack.swarm._docker_error(stack_plan | default({'compose': __stack_move.document})) }}"
