---
# The first part of every playbook: refuses a command line that cannot be meant. No vars_files here: what
# they hold would evaluate the words that are judged.
- name: Read the command line
  hosts: "{{ lookup('monsterstack.swarm._judged_on') }}"
  gather_facts: false
  tasks:
    - name: Validate the extra variables
      monsterstack.swarm._controller:
        call: command_line.check
        arguments:
          tags: "{{ preflight_parts | default([]) }}"
          operation: "{{ preflight_operation | default('') }}"
          reads_stack: "{{ preflight_reads_stack | default(false) }}"
      register: preflight_command_line
      run_once: true
      tags: [always]
