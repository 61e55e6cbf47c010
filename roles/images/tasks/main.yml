---
- name: Supply the missing images
  ansible.builtin.include_tasks: supply.yml
  when: __images_wanted | length > 0

- name: Keep the known images
  ansible.builtin.import_tasks: result.yml
  when: __images_wanted | length == 0
