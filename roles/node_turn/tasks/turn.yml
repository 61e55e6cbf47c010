---
# The work that the role guard brackets: the probe goes on until the node is back, or put back.
- name: Maintain the drained node
  block:
    - name: Move PostgreSQL's primary off the node
      monsterstack.swarm._pgcluster:
        call: execute
        arguments:
          command: leave
      when: "'postgres_pgcluster' in preflight_host.volumes | default([], true) and not node_turn_force | bool"

    - name: Drain the node
      monsterstack.swarm._node_drain:
        call: drain_node
        arguments:
          node: "{{ node_turn_id }}"
          force: "{{ node_turn_force }}"
      delegate_to: "{{ node_turn_through }}"
      register: __node_turn_drained

    - name: Run the maintenance
      ansible.builtin.include_tasks: "{{ node_turn_do if '/' in node_turn_do else 'do/' ~ node_turn_do ~ '.yml' }}"

    - name: Wait for the node to rejoin
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: member.yml

    - name: Unlock a manager that waits for its key
      ansible.builtin.include_tasks: unlock.yml
      when: preflight_host.swarm.state == 'locked'

    - name: Reactivate the node
      monsterstack.swarm._node_drain:
        call: reactivate_node
        arguments:
          node: "{{ node_turn_id }}"
      delegate_to: "{{ node_turn_through }}"
      register: __node_turn_restored

    # Seen: for half a minute after its reboot a node that is ready refuses visitors, until it has
    # found the others' gossip again.
    - name: Wait until the endpoint responds through the node
      monsterstack.swarm._http_smoke:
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
    - name: Record the failure
      ansible.builtin.set_fact:
        # Ansible sets neither where a file that is to be included is missing.
        __node_turn_failed: "{{ ansible_failed_task.name | default('Its work') }}: {{ ansible_failed_result.msg | default('failed, as said above.') }}"

    - name: Reactivate the node if possible
      block:
        # Fails where a module would find the host unreachable, which nothing could rescue.
        - name: Wait for the host
          ansible.builtin.wait_for_connection:
            timeout: 15

        - name: Gather the node's facts
          monsterstack.swarm._host_info:
            services: true
          register: __node_turn_seen

        # Its engine may have started again, with earlier settings.
        - name: Unlock a manager that waits there for its key
          ansible.builtin.include_tasks: unlock.yml
          when: __node_turn_seen.swarm.state == 'locked'

        - name: Reactivate the node after the failure
          monsterstack.swarm._node_drain:
            call: reactivate_node
            arguments:
              node: "{{ node_turn_id }}"
          delegate_to: "{{ node_turn_through }}"
          register: __node_turn_put_back
          when: __node_turn_seen.engine.running and __node_turn_seen.swarm.state in ['active', 'locked']

      rescue:
        - name: Print why the node stays drained
          monsterstack.swarm.say:
            lines: "{{ ansible_failed_task.name }}: {{ ansible_failed_result.msg | default('failed') }}"

    - name: Fail the maintenance
      monsterstack.swarm.say:
        refuse: true
        lines: >-
          {{ inventory_hostname }}: {{ __node_turn_failed }}
          {{ 'It takes tasks as before (' ~ __node_turn_put_back.availability ~ ').' if (__node_turn_put_back | default({})).availability is defined
          else (('The host does not respond' if (__node_turn_seen | default({})).engine is not defined
          else 'Its engine does not respond (journalctl -u docker)' if not __node_turn_seen.engine.running
          else 'Its engine is not in the swarm now (' ~ __node_turn_seen.swarm.state ~ ')' if __node_turn_seen.swarm.state not in ['active', 'locked']
          else 'It was not put back, as said above')
          ~ ', so it gets no work. Repair it, then: ansible-playbook playbooks/maintenance.yml -e do=nothing -e node=' ~ inventory_hostname) }}
          The nodes after it were left alone.
