---
# ansible-playbook playbooks/add.yml -e dir=blog -e new_domain=blog.example.com [-e stack=NAME]: adds the directory's Compose
# application to this project, or from outside the project to its cluster. It contacts no host.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: add

- name: Add the application
  # As a manager, because only hosts have all of the inventory's variables.
  hosts: managers[0]
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Write its files
      monsterstack.swarm._controller:
        call: project_additions.add
        arguments:
          path: "{{ dir }}"
          stack: "{{ stack if 'stack' in __typed else omit }}"
          # Not `domain`: as an extra variable it would replace the project's own.
          domain: "{{ new_domain | default(omit) }}"
          service: "{{ service if 'service' in __typed else omit }}"
          port: "{{ http_port if 'http_port' in __typed else omit }}"
          expose: "{{ expose if 'expose' in __typed else omit }}"
          compose_file: "{{ compose_file if 'compose_file' in __typed else omit }}"
          public: "{{ public if 'public' in __typed else omit }}"
      vars:
        __typed: "{{ hostvars.localhost.preflight_command_line.typed }}"
