---
- name: NFS | Turn delegations off
  ansible.builtin.command: /lib/systemd/systemd-sysctl --prefix=/fs/leases-enable  # applies the files as a boot does
  changed_when: true

- name: NFS | Start the NFS server
  ansible.builtin.systemd_service:
    name: nfs-server.service
    state: started
    enabled: true

- name: NFS | Export the folder to the nodes
  ansible.builtin.command: exportfs -ra  # no module reloads exports
  changed_when: true
