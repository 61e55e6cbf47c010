---
# Stacks are released side by side, so the networks of `shared_networks` must exist before the first one.
- name: Shared networks | Find the existing ones
  community.docker.docker_network_info:
    name: "{{ item }}"
  loop: "{{ __inputs.shared_networks }}"
  register: __release_shared
  run_once: true

# An existing network is left alone: to change it, the module would disconnect its containers.
- name: Shared networks | Create the missing ones
  community.docker.docker_network:
    name: "{{ item }}"
    driver: overlay
    driver_options: {encrypted: "true"}
  loop: "{{ __release_shared.results | rejectattr('exists') | map(attribute='item') }}"
  run_once: true
