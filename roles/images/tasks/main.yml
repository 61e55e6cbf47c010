---
- name: Supply the missing images
  ansible.builtin.include_tasks: supply.yml
  when: __images_wanted | length > 0

- name: Name every image by its digest
  ansible.builtin.import_tasks: result.yml
