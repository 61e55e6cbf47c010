---
- name: Result | Store the image references
  ansible.builtin.set_fact:
    images_resolved: "{{ images_known | combine(__images_wanted | monsterstack.swarm.image_references(__images_answers
      + __images_pushed.images | default([]))) }}"
    images_found: "{{ (__images_answers + __images_pushed.images | default([])) | selectattr('exists') }}"
