---
- name: Install | See whether the mount point is in use
  ansible.builtin.shell: >-  # one call for all three; no output means that it is free
    findmnt -n /mnt/shared; findmnt -n --fstab /mnt/shared; [ ! -d /mnt/shared ] || ls -A /mnt/shared
  register: __shared_storage_taken
  changed_when: false
  when: __shared_storage_plan.first

- name: Install | Reject a mount point that is in use
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      {{ inventory_hostname }}: /mnt/shared has files or a mount of its own, which the shared storage would hide. Move those away.
      If all nodes mount the same network storage there, take shared_storage_type and shared_storage_servers out: it is used as it is.
  when: __shared_storage_taken.stdout | default('') | length > 0

- name: Install | Record the storage settings
  ansible.builtin.copy:
    content: "{{ __shared_storage_plan.source }}"
    dest: "{{ __shared_storage_plan.markers.source }}"
    mode: "0644"

- name: Install | Install the packages
  ansible.builtin.import_tasks: packages.yml

- name: Install | Write the mount units and the server's settings
  ansible.builtin.copy:
    content: "{{ item.value }}"
    dest: "{{ item.key }}"
    mode: "0644"
  loop: "{{ __shared_storage_plan.files | dict2items }}"
  loop_control: {label: "{{ item.key }}"}

- name: Install | Set up the servers
  ansible.builtin.include_tasks: "{{ shared_storage_type }}.yml"
  when: __shared_storage_plan.serves

- name: Install | Enable the automount
  ansible.builtin.systemd_service:
    name: mnt-shared.automount
    state: started
    enabled: true
    daemon_reload: true
  when: __shared_storage_plan.mounts

- name: Install | Test a write to the storage
  monsterstack.swarm._volume_probe:
    call: probe
    arguments:
      writes: [{place: shared, path: /mnt/shared, read_only: false}]
  register: __shared_storage_written
  # A new NFS server takes no writes in its grace period of 90 s.
  until: __shared_storage_written.writes.shared | default('') == '' or __shared_storage_written.attempts > 2
  retries: 3
  delay: 5
  when: __shared_storage_plan.mounts

- name: Install | Reject storage that cannot be written to
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      {{ inventory_hostname }} cannot write to {{ __shared_storage_plan.source }}: {{ __shared_storage_written.writes.shared }}.
      'journalctl -u mnt-shared.mount' there has the cause. Check the server's exports and firewall (docs/storage.md), then run this again.
  when: __shared_storage_written.writes.shared | default('') | length > 0

- name: Install | Mark the setup as complete
  ansible.builtin.copy:
    content: "{{ __shared_storage_plan.done }}"
    dest: "{{ __shared_storage_plan.markers.done }}"
    mode: "0644"
