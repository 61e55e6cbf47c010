---
- name: Packages | Find the package manager
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", pkg_mgr]
  when: shared_storage_host_info | length == 0

- name: Packages | See whether the host has rpcbind
  ansible.builtin.stat:
    path: /usr/sbin/rpcbind
  register: __shared_storage_rpcbind
  when: shared_storage_type == 'nfs'

# The packages bring rpcbind, which would listen on every address. NFS 4 does not need it.
- name: Packages | Keep a new host to NFS 4
  when: not __shared_storage_rpcbind.stat.exists | default(true) and 'vers=3' not in shared_storage_options
  block:
    - name: Packages | Mask rpcbind
      ansible.builtin.file:
        src: /dev/null
        dest: /etc/systemd/system/rpcbind.{{ item }}
        state: link
        follow: false
      loop: [service, socket]

    - name: Packages | Turn NFS 3 off
      ansible.builtin.lineinfile:
        path: /etc/nfs.conf.d/monsterstack-swarm.conf
        line: "{{ item }}"
        create: true
        mode: "0644"
      loop: ["[nfsd]", vers3=n]
      when: __shared_storage_plan.serves

- name: Packages | Install with apt
  ansible.builtin.apt:
    name: "{{ __shared_storage_plan.packages.apt }}"
    update_cache: true
    install_recommends: false
    lock_timeout: 600
  when: __shared_storage_manager == 'apt'

- name: Packages | Install with dnf
  ansible.builtin.dnf:
    name: "{{ __shared_storage_plan.packages.dnf }}"
    use_backend: dnf4
    lock_timeout: 600
  when: __shared_storage_manager != 'apt'

- name: Packages | Create the servers' folders
  ansible.builtin.command:  # the module file would set the mode of a folder that exists
    argv: [mkdir, -p, "{{ item }}"]
    creates: "{{ item }}"
  loop: "{{ [shared_storage_path] + (['/etc/exports.d', '/etc/sysctl.d'] if shared_storage_type == 'nfs' else []) }}"
  when: __shared_storage_plan.serves
