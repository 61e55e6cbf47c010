---
# `__stack_seed` is a Seed of module_utils/lint/first_content.py. The release has seen, under its lock, that the volume
# is empty. Data that has appeared there since is moved aside, as in an import.
- name: Seed | Copy the folder into the volume
  vars:
    __stack_seed_node: "{{ stack_plan.request.config.nodes[__stack_seed.node] }}"
    __stack_seed_volumes:
      - name: "{{ __stack_seed.volume }}"
        source: "{{ __stack_seed_packed.fingerprint | default('') }}"
        imported: "{{ __stack_seed.path }}"
        file: data.tar
        aside: "{{ __stack_seed.volume }}.before.{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
        create: "{{ __stack_seed.create }}"
  block:
    - name: Seed | Create a private folder on the controller
      ansible.builtin.tempfile:
        state: directory
      register: __stack_seed_folder
      delegate_to: localhost
      become: false
      vars: &controller
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Seed | Write the tar file
      monsterstack.swarm._volume_import:
        call: pack
        arguments:
          source: "{{ __stack_seed.path }}"
          tracked_only: "{{ __stack_seed.tracked_only }}"
          file: "{{ __stack_seed_folder.path }}/{{ __stack_seed.volume }}.tar"
      register: __stack_seed_packed
      delegate_to: localhost
      become: false
      vars: *controller

    - name: Seed | Send the tar file to the node
      ansible.builtin.copy:
        src: "{{ __stack_seed_folder.path }}/{{ __stack_seed.volume }}.tar"
        dest: /var/lib/monsterstack-swarm-archive/
        mode: "0600"
        directory_mode: "0711"
      diff: false
      delegate_to: "{{ __stack_seed_node }}"

    - name: Seed | Fill a scratch volume
      monsterstack.swarm._volume_restore:
        call: stage
        arguments:
          volumes: "{{ __stack_seed_volumes }}"
      delegate_to: "{{ __stack_seed_node }}"

    - name: Seed | Move the files into the volume
      monsterstack.swarm._volume_restore:
        call: replace
        arguments:
          volumes: "{{ __stack_seed_volumes }}"
      delegate_to: "{{ __stack_seed_node }}"
  always:
    - name: Seed | Remove the tar file on the controller
      ansible.builtin.file:
        path: "{{ __stack_seed_folder.path }}"
        state: absent
      delegate_to: localhost
      become: false
      vars: *controller
      when: __stack_seed_folder.path is defined

    - name: Seed | Remove the scratch volume
      monsterstack.swarm._volume_restore:
        call: discard
        arguments:
          volumes: "{{ __stack_seed_volumes }}"
      delegate_to: "{{ __stack_seed_node }}"
