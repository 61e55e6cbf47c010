---
- name: Image | Upload the registry's image archive
  ansible.builtin.copy:
    src: "{{ registry_image_archive | expanduser | realpath }}"
    dest: "{{ __registry_archive }}"
    mode: "0600"

- name: Image | Load the registry's image
  community.docker.docker_image_load:
    path: "{{ __registry_archive }}"
  when: not ansible_check_mode

- name: Image | Remove the archive
  ansible.builtin.file:
    path: "{{ __registry_archive }}"
    state: absent
