---
# The first part of every playbook: refuses a command line that cannot be meant. No vars_files here: what
# they hold would evaluate the words that are judged.
- name: Read the command line
  hosts: "{{ lookup('monsterstack.swarm._judged_on') }}"
  gather_facts: false
  tasks:
    - name: Validate the extra variables
      monsterstack.swarm._command_line:
        tags: "{{ survey_parts | default([]) }}"
        operation: "{{ survey_operation | default('') }}"
        reads_stack: "{{ survey_reads_stack | default(false) }}"
      register: survey_command_line
      run_once: true
      tags: [always]
