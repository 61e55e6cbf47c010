---
# ansible-playbook monsterstack.swarm.init -e dir=shop [-e stack=NAME] [-e collection_url=URL]: writes a project
# from examples/project. With -e host=USER@ADDRESS it writes one around the directory's Compose file. It overwrites nothing.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: init

- name: Create a project
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Write the missing files
      monsterstack.swarm._controller:
        call: project_files.init
        arguments:
          path: "{{ dir }}"
          stack: "{{ stack | default(omit) }}"
          collection_url: "{{ collection_url | default(omit) }}"
          # An existing project's inventory has `domain` too, so only extra variables count.
          host: "{{ host if 'host' in preflight_command_line.typed else omit }}"
          domain: "{{ domain if 'domain' in preflight_command_line.typed else omit }}"
          email: "{{ email if 'email' in preflight_command_line.typed else omit }}"
          service: "{{ service if 'service' in preflight_command_line.typed else omit }}"
          port: "{{ http_port if 'http_port' in preflight_command_line.typed else omit }}"
          expose: "{{ expose if 'expose' in preflight_command_line.typed else omit }}"
          compose_file: "{{ compose_file if 'compose_file' in preflight_command_line.typed else omit }}"
          public: "{{ public if 'public' in preflight_command_line.typed else omit }}"
          pipeline: "{{ pipeline if 'pipeline' in preflight_command_line.typed else omit }}"
