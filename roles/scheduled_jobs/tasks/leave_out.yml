---
# An entry point. A host without work leaves the play, so that a no-op run has no task for it.
- name: Leave out | End the play for a host whose timer is up to date
  ansible.builtin.meta: end_host
  when: not __scheduled_jobs_is_due
