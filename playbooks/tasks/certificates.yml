---
# After a release of the edge, or of a stack with new host names.
- name: Wait for the certificates from the ACME server
  monsterstack.swarm._certificate_wait:
    call: wait
    arguments:
      names: "{{ __ordered }}"
  vars:
    __ordered: "{{ lookup('monsterstack.swarm._edge_names', 'first_orders') }}"
  register: __first_certificates
  when: not ansible_check_mode and __ordered | length > 0

- name: Print the missing certificates and the new URLs
  monsterstack.swarm.say:
    lines: "{{ __first_certificates.lines | default(preflight_new_certificates.lines) | default([])
      + lookup('monsterstack.swarm._edge_names', 'urls') }}"
  when: not ansible_check_mode
