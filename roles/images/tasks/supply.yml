---
- name: Supply | Load what the archives hold
  ansible.builtin.include_tasks: load.yml
  when: images_mode == 'load'

- name: Supply | Resolve the digests
  ansible.builtin.import_tasks: resolve.yml

- name: Supply | Build and push what is missing
  ansible.builtin.include_tasks: build.yml
  when: images_mode == 'build' and __images_missing | length > 0
