---
# Included, because most runs of site.yml end after the first of them.
- name: Evaluate the running stack without its lock
  ansible.builtin.include_tasks:
    file: unchanged.yml
    apply:
      tags: [images, stack]
  # If another run holds the lock, the task that locks the stack waits or fails.
  when: __stack not in __cluster.stopped and __stack in preflight_host.releases and __stack ~ '_lock' not in preflight_host.locks
  tags: [images, stack]

- name: End here if nothing has changed
  ansible.builtin.meta: end_role
  when: __release_settled
  tags: [always]

- name: Release the stack if needed
  ansible.builtin.include_tasks: needed.yml
  tags: [always]
