---
# The work that the role guard brackets: the probe goes on until the node is back, or put back.
- name: Without work on this node
  block:
    - name: Move the work off
      monsterstack.swarm.node_drain:
        node: "{{ node_turn_id }}"
        state: drained
        force: "{{ node_turn_force }}"
      delegate_to: "{{ node_turn_through }}"
      register: __node_turn_drained

    - name: Do it
      ansible.builtin.include_tasks: "{{ node_turn_do if '/' in node_turn_do else 'do/' ~ node_turn_do ~ '.yml' }}"

    - name: Wait until it is a node again
      ansible.builtin.import_role:
        name: monsterstack.swarm.survey
        tasks_from: member.yml

    - name: Unlock a manager that waits for its key
      ansible.builtin.include_tasks: unlock.yml
      when: survey_host.swarm.state == 'locked'

    - name: Give the work back
      monsterstack.swarm.node_drain:
        node: "{{ node_turn_id }}"
        state: restored
      delegate_to: "{{ node_turn_through }}"
      register: __node_turn_restored

    # Seen: for half a minute after its reboot a node that is ready refuses visitors, until it has
    # found the others' gossip again.
    - name: Wait until the page answers through it again
      monsterstack.swarm.http_smoke:
        asked_from: "{{ node_turn_smoke.asked_from }}"
        addresses: "{{ node_turn_smoke.addresses }}"
        inside: "{{ node_turn_smoke.inside }}"
        port: "{{ node_turn_smoke.port }}"
        checks: "{{ node_turn_smoke.checks }}"
        edge: "{{ node_turn_smoke.edge | default(omit, true) }}"
        timeout: 120
      # The node itself checks a port that is filtered for the controller: it may be filtered between the nodes too.
      delegate_to: "{{ node_turn_through if node_turn_smoke.asked_from | default('') == 'host' else inventory_hostname }}"
      become: false
      when: node_turn_smoke | length > 0 and not ansible_check_mode

  rescue:
    - name: Keep what went wrong
      ansible.builtin.set_fact:
        # Ansible sets neither where a file that is to be included is missing.
        __node_turn_failed: "{{ ansible_failed_task.name | default('Its work') }}: {{ ansible_failed_result.msg | default('failed, as said above.') }}"

    - name: Put it back where that is possible
      block:
        # Fails where a module would find the host unreachable, which nothing could rescue.
        - name: Wait for the host
          ansible.builtin.wait_for_connection:
            timeout: 15

        - name: Look whether it can be put back
          monsterstack.swarm.host_info:
            services: true
          register: __node_turn_seen

        # Its engine may have started again, with earlier settings.
        - name: Unlock a manager that waits there for its key
          ansible.builtin.include_tasks: unlock.yml
          when: __node_turn_seen.swarm.state == 'locked'

        - name: Put it back
          monsterstack.swarm.node_drain:
            node: "{{ node_turn_id }}"
            state: restored
          delegate_to: "{{ node_turn_through }}"
          register: __node_turn_put_back
          when: __node_turn_seen.engine.running and __node_turn_seen.swarm.state in ['active', 'locked']

      rescue:
        - name: Say why it was not put back
          monsterstack.swarm.say:
            lines: "{{ ansible_failed_task.name }}: {{ ansible_failed_result.msg | default('failed') }}"

    - name: Stop here
      monsterstack.swarm.say:
        refuse: true
        lines: >-
          {{ inventory_hostname }}: {{ __node_turn_failed }}
          {{ 'It takes work as before (' ~ __node_turn_put_back.availability ~ ').' if (__node_turn_put_back | default({})).availability is defined
          else (('The host does not answer' if (__node_turn_seen | default({})).engine is not defined
          else 'Its engine does not answer (journalctl -u docker)' if not __node_turn_seen.engine.running
          else 'Its engine is not in the swarm now (' ~ __node_turn_seen.swarm.state ~ ')' if __node_turn_seen.swarm.state not in ['active', 'locked']
          else 'It was not put back, as said above')
          ~ ', so it gets no work. Repair it, then: ansible-playbook playbooks/maintenance.yml -e do=nothing -e node=' ~ inventory_hostname) }}
          The nodes after it were left alone.
