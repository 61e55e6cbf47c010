---
- name: Supply | Load what the archives hold
  ansible.builtin.include_tasks: load.yml
  when: images_mode == 'load'

- name: Supply | Resolve the digests
  ansible.builtin.import_tasks: resolve.yml

- name: Supply | Build and push what is missing
  ansible.builtin.include_tasks: build.yml
  # Separate conditions, because Jinja evaluates every variable of one expression.
  when:
    - images_mode == 'build' and __images_absent | length > 0
    - __images_missing | length > 0

- name: Supply | Name every image by its digest
  ansible.builtin.import_tasks: result.yml
