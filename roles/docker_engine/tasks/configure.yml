---
- name: Configure | Validate the settings
  ansible.builtin.import_tasks: refuse.yml

- name: Configure | Write daemon.json
  monsterstack.swarm._files:
    call: write
    arguments:
      folders: {/etc/docker: "0755"}
      files: "{{ {} if __docker_engine_secret else __docker_engine_file }}"
      secrets: "{{ __docker_engine_file if __docker_engine_secret else {} }}"
      backup: true
      validate: [dockerd, --validate, --config-file=%s]
  register: __docker_engine_written
  vars:
    ansible_no_target_syslog: true  # a log driver's options may hold a token
    __docker_engine_file:
      /etc/docker/daemon.json: "{{ __docker_engine_plan.settings | to_nice_json }}\n"
    # The address of a proxy may have a password, also that of one which goes.
    __docker_engine_secret: "{{ __docker_engine_plan.settings.proxies is defined
      or (docker_engine_host.engine.daemon_json | default({}, true)).proxies is defined }}"

# A run that was interrupted here left settings that nobody has read.
- name: Configure | Report settings that the engine has not loaded
  monsterstack.swarm.say:
    lines: "{{ inventory_hostname }}: daemon.json is newer than the engine that runs; it is restarted."
  changed_when: true
  when: docker_engine_host.engine.settings_unread

# What follows (joining, pulling) needs the engine as it is configured now.
- name: Configure | Apply what changed
  when: (__docker_engine_written.changed_files | length > 0 or docker_engine_host.engine.settings_unread) and not ansible_check_mode
  block:
    - name: Configure | Restart the engine
      monsterstack.swarm._engine:
        call: restart
      # Nodes of a running cluster one after the other: tasks and managers find the rest running.
      throttle: "{{ 0 if docker_engine_host.swarm.state == 'inactive' else 1 }}"
      any_errors_fatal: false  # it would send the healthy hosts into the rescue too

  # `--validate` knows neither a log driver's options nor what the engine has on its command line.
  rescue:
    - name: Configure | Roll back the settings
      ansible.builtin.copy:
        src: "{{ __docker_engine_written.backups['/etc/docker/daemon.json'] }}"
        dest: /etc/docker/daemon.json
        remote_src: true
        mode: preserve
      when: __docker_engine_written.backups | length > 0

    - name: Configure | Remove the new daemon.json
      ansible.builtin.file:
        path: /etc/docker/daemon.json
        state: absent
      when: docker_engine_host.engine.daemon_json is none and __docker_engine_written.changed_files | length > 0

    - name: Configure | Start the engine with the previous settings
      monsterstack.swarm._engine:
        call: wake
      register: __docker_engine_again

# After the block, because a refusal in the rescue would send the others there.
- name: Configure | Report the invalid settings
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      {{ inventory_hostname }}: the engine does not start with its new settings. 'journalctl -u docker -n 50' there shows why.
      {{ 'It runs with the earlier ones again' if __docker_engine_again.running else 'It does not run' }}.
      Correct docker_engine_config, then run this again.
  when: __docker_engine_again is defined
