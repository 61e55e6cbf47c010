---
- name: GlusterFS | Keep the brick on the ports that the firewall opens
  ansible.builtin.lineinfile:
    path: /etc/glusterfs/glusterd.vol
    regexp: option max-port
    insertbefore: end-volume
    line: "    option max-port 49154"
  register: __shared_storage_ports

- name: GlusterFS | Start the GlusterFS daemon
  ansible.builtin.systemd_service:
    name: glusterd.service
    state: "{{ 'restarted' if __shared_storage_ports is changed else 'started' }}"
    enabled: true

# GlusterFS's own collection is no longer maintained, hence the commands.
- name: GlusterFS | Make the volume, from the first server
  when: inventory_hostname == __shared_storage_plan.managed[0]
  block:
    - name: GlusterFS | Join the servers
      ansible.builtin.command:
        argv: [gluster, --mode=script, peer, probe, "{{ item }}"]
      loop: "{{ __shared_storage_plan.addresses[1:] }}"
      register: __shared_storage_probed
      changed_when: "'already' not in __shared_storage_probed.stdout"

    - name: GlusterFS | List the volumes
      ansible.builtin.command: gluster --mode=script volume info
      register: __shared_storage_volumes
      changed_when: false

    # With force, because a small cluster has its bricks on the system's disk. A peer needs a moment to join.
    - name: GlusterFS | Create the volume with three replicas
      ansible.builtin.command:
        argv: "{{ ['gluster', '--mode=script', 'volume', 'create', shared_storage_volume, 'replica', '3']
          + __shared_storage_plan.addresses | product([shared_storage_path ~ '/brick']) | map('join', ':') | list + ['force'] }}"
      register: __shared_storage_created
      until: __shared_storage_created is success
      retries: 10
      delay: 3
      changed_when: true
      when: "('Volume Name: ' ~ shared_storage_volume) not in __shared_storage_volumes.stdout_lines"

    # Clients wait for a dead server for ping-timeout seconds: 42 by default.
    - name: GlusterFS | Restrict access to the nodes, and shorten the failover
      ansible.builtin.command:
        argv: [gluster, --mode=script, volume, set, "{{ shared_storage_volume }}", auth.allow, "{{ shared_storage_nodes.values() | join(',') }}",
               network.ping-timeout, "10"]
      changed_when: true

    - name: GlusterFS | Start the volume
      ansible.builtin.command:
        argv: [gluster, --mode=script, volume, start, "{{ shared_storage_volume }}"]
      register: __shared_storage_started
      changed_when: __shared_storage_started.rc == 0
      failed_when: __shared_storage_started.rc != 0 and 'already started' not in __shared_storage_started.stderr
