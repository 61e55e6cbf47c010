---
- name: Deploy with docker_stack
  vars:
    __stack_what: Deploy the stack
    __stack_needs_passwords: "{{ lookup('monsterstack.swarm._with_passwords', stack_plan.text, as_variables=true) != stack_plan.text }}"
  block:
    - name: Deploy the stack's file
      ansible.builtin.import_tasks: deploy_file.yml
      vars:
        __stack_file: "{{ stack_plan.work.deploy.file }}"
      when: not __stack_needs_passwords

    - name: Deploy the stack with the passwords of its databases
      ansible.builtin.include_tasks: deploy_text.yml
      vars:
        __stack_text: "{{ stack_plan.handed_over or stack_plan.text }}"
      when: __stack_needs_passwords
