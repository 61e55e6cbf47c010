---
- name: NFS | Turn delegations off
  ansible.builtin.command: /lib/systemd/systemd-sysctl --prefix=/fs/leases-enable  # reads the value from /etc/sysctl.d
  changed_when: true

- name: NFS | Start the NFS server
  ansible.builtin.systemd_service:
    name: nfs-server.service
    state: started
    enabled: true

- name: NFS | Export the folder to the nodes
  ansible.builtin.command: exportfs -ra  # no module reloads exports
  changed_when: true
