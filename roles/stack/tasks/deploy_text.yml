---
# Deploys `__stack_text`, which is not the stack's own file: other update settings, or a recorded release.
# Only the temporary file has the passwords of databases.
- name: Deploy | With a temporary file
  vars:
    __stack_file: "{{ stack_dir }}/{{ stack_name }}/rollout.json"
  environment: "{{ stack_plan.environment | default({}) }}"
  block:
    - name: Deploy | Write the file
      monsterstack.swarm._files:
        call: write_private
        arguments:
          path: "{{ __stack_file }}"
          text: "{{ lookup('monsterstack.swarm._with_passwords', __stack_text) }}"
      register: __stack_deployed  # a file that cannot be written is a failed deployment
      changed_when: false

    - name: Deploy | Deploy the file
      ansible.builtin.import_tasks: deploy_file.yml
  always:
    - name: Deploy | Remove the file
      ansible.builtin.file:
        path: "{{ __stack_file }}"
        state: absent
      changed_when: false
