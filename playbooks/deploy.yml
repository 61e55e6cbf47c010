---
# ansible-playbook playbooks/deploy.yml [-e tag=2.0] [-e canary=true | -e serial=2] [-e services=frontend] [-e build=false]
# Without a tag: what the registries have newer for the tags that run.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_cluster: true
    preflight_operation: rolling_update
    preflight_credentials: true
    preflight_release: true
    release_pull: "{{ tag is not defined }}"
    preflight_started: true
    preflight_short: true
    preflight_routes: true

- name: Record the project as the owner
  hosts: "{{ 'owners_work' if 'owners_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Store the records
      ansible.builtin.import_tasks: tasks/owners.yml

- name: Give the edge the stack's new host names
  hosts: "{{ 'edge_names_work' if 'edge_names_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  tags: [stack]
  tasks:
    - name: Add the names
      ansible.builtin.include_tasks: tasks/edge_names.yml

- name: Release the stack
  ansible.builtin.import_playbook: release.yml
  vars:
    release_probe: true
    release_closes: "{{ close | default(false) if 'close' in hostvars.localhost.preflight_command_line.typed else false }}"
    release_backup: "{{ backup | default('') if 'backup' in hostvars.localhost.preflight_command_line.typed else '' }}"
    release_pull: "{{ tag is not defined }}"

# Also on a node without backups, because the owner may add them later.
- name: Pass a second project's backup commands to the nodes
  hosts: "{{ 'backup_commands_work' if 'backup_commands_work' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tags: [stack]
  tasks:
    - name: Write the stack's before and after commands
      monsterstack.swarm._files:
        call: write
        arguments:
          folders: {/etc/swarm-backup/stacks: "0700"}
          secrets: "{{ {'/etc/swarm-backup/stacks/' ~ item ~ '.json': preflight_backup_commands[inventory_hostname][item]} }}"
      loop: "{{ preflight_backup_commands[inventory_hostname] | list }}"

- name: Report on the certificates
  hosts: "{{ 'edge_names_work' if 'edge_names_work' in groups
    else 'swarm_primary' if stack | default('') == 'edge' and 'swarm_primary' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tags: [stack]
  tasks:
    - name: Wait for the certificates, and print the new URLs
      ansible.builtin.include_tasks: tasks/certificates.yml

# Only a terminal gets a link, so that no pipeline's log has one.
- name: Print the links of private sites
  hosts: "{{ lookup('monsterstack.swarm._release_plays', 'link_hosts') }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tags: [stack]
  tasks:
    - name: Print each link, and offer to open the site
      ansible.builtin.include_tasks: tasks/private_links.yml
