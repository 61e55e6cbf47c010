---
# For the last play of playbooks/release.yml, which has no hosts where no node has any.
- name: Group the nodes that have images which no release names any more
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: [old_images]
  loop: "{{ __present | zip(__there) | selectattr(1) | map('first') }}"
  changed_when: false
  vars:
    __there: "{{ __present | map('extract', hostvars, ['survey_host', 'images']) | map('default', []) | map('intersect', __retired_images) }}"
