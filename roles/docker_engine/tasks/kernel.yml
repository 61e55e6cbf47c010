---
- name: Kernel | Set the kernel parameters
  monsterstack.swarm._kernel_settings:
    call: apply
    arguments:
      settings: "{{ docker_engine_sysctl }}"
  register: __docker_engine_kernel

- name: Kernel | Print the parameters that were skipped or kept
  monsterstack.swarm.say:
    lines: "{{ __docker_engine_kernel.lines | map('regex_replace', '^', inventory_hostname ~ ': ') }}"
  when: __docker_engine_kernel.lines | length > 0
