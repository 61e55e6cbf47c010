---
# An entry point, under the locks of cluster and stack. No step changes the source.
- name: Move | Plan the move
  monsterstack.swarm._volume_move_plan:
    call: plan
    arguments:
      stack: "{{ stack_name }}"
      volume: "{{ stack_move.volume }}"
      to: "{{ stack_move.to }}"
      pins: "{{ stack_move.pins | default([]) }}"
      shared: "{{ stack_volumes[stack_move.volume].shared | default(false) }}"
  register: __stack_move_plan

- name: Move | Reject nodes that this run cannot reach
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ __stack_move_nodes | reject('in', stack_nodes) | join(', ') }} must be in the inventory and respond, to copy the volume."
  when: __stack_move_nodes | reject('in', stack_nodes) | length > 0

- name: Move | Reject a key that gives other passwords for the databases
  monsterstack.swarm.say:
    refuse: true
    lines: The stack {{ stack_name }} was released with another secret_key. Run this with the cluster's credentials; see docs/credentials.md.
  when: lookup('monsterstack.swarm._with_passwords', __stack_move.text, verify=true) is falsy

- name: Move | Measure the data
  monsterstack.swarm._volume_copy:
    call: measure
    arguments:
      copies: "{{ __stack_move.copies if item == __stack_move.sender else [] }}"
  loop: "{{ __stack_move_nodes }}"
  delegate_to: "{{ stack_nodes[item] }}"
  register: __stack_measured

- name: Move | Show the plan
  monsterstack.swarm.say:
    lines: |-
      {% for line in __stack_move.lines %}
      {{ line }}
      {% endfor %}
      {% if __stack_move.copies %}
      {{ __stack_measured.results[0].size | human_readable }} to copy. Stopped for the last pass: {{ __stack_move.services | join(', ') }}.
      {% else %}
      The data of {{ stack_move.volume }} is there already.
      {% endif %}
  changed_when: ansible_check_mode and __stack_move.needed

- name: Move | Protect the data outside volumes
  monsterstack.swarm._controller:
    call: container_data.protect
    arguments:
      stack: "{{ stack_name }}"
      services: "{{ __stack_move.services }}"
  register: __stack_protected
  when: __stack_move.needed

- name: Move | Save a copy of that data
  monsterstack.swarm._container_save:
    call: save
    arguments:
      tasks: "{{ item.tasks }}"
  loop: "{{ __stack_protected.to_save | default([]) }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ item.node }}"

- name: Move | Copy the data
  ansible.builtin.include_tasks: move_copy.yml
  when: __stack_move.copies | length > 0 and not ansible_check_mode

- name: Move | Start the services on the copy
  when: __stack_move.needed and not ansible_check_mode
  block:
    - name: Move | Move the pins
      monsterstack.swarm._stack_data:
        call: prepare
        arguments:
          labels: "{{ __stack_move.labels }}"
      when: __stack_move.labels | length > 0

    - name: Move | Deploy the services
      ansible.builtin.include_tasks: hand_over.yml
      vars:
        __stack_text: "{{ __stack_move.text }}"
        __stack_what: Start the services on the copy
        __stack_auth: false  # services keep the login that they have

    # Before the verdict: the data is there now, and no rollback may lead to the source.
    - name: Move | Record the release
      monsterstack.swarm._stack_release:
        call: record
        arguments:
          stack: "{{ stack_name }}"
          compose: "{{ __stack_move.document }}"
          who: "{{ stack_who }}"
          keep: "{{ stack_releases_kept }}"

    - name: Move | Remove the pin of a volume that is shared now
      monsterstack.swarm._stack_data:
        call: prepare
        arguments:
          labels: "{{ dict(__stack_move.unpinned | product([''])) }}"
      when: __stack_move.unpinned | length > 0

    - name: Move | Wait until the services are healthy
      monsterstack.swarm.stack_verdict:
        stack: "{{ stack_name }}"
        services: "{{ __stack_move.services }}"
        timeout: "{{ stack_timeout | int or __stack_move.seconds }}"
        patience: "{{ stack_patience }}"
      register: __stack_moved

    - name: Move | Summary
      monsterstack.swarm.say:
        lines: "{{ __stack_moved.summary + ['The source is kept as it was. To delete it later: docs/storage.md, Move a volume.'] }}"
