---
# If no host responds, all stay for the plan to reject the run: a play without hosts would succeed.
- name: Leave out the unreachable host
  ansible.builtin.meta: end_host
  when:
    - preflight_host.left_out is defined
    - ansible_play_hosts | map('extract', hostvars) | rejectattr('preflight_host.left_out', 'defined') | length > 0
