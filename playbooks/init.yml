---
# ansible-playbook monsterstack.swarm.init -e dir=shop [-e stack=NAME] [-e collection_url=URL]: writes a project
# from examples/project. It overwrites nothing.
- name: Read the command line
  ansible.builtin.import_playbook: command_line.yml
  vars:
    survey_operation: init

- name: Create a project
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Write the missing files
      monsterstack.swarm._project_files:
        path: "{{ dir }}"
        stack: "{{ stack | default(omit) }}"
        collection_url: "{{ collection_url | default(omit) }}"
