---
- name: Load | Create the folder on the builder
  ansible.builtin.file:
    path: "{{ images_build_dir }}"
    state: directory
    mode: "0700"

- name: Load | Send the archives
  ansible.builtin.copy:
    src: "{{ item | expanduser | realpath }}"
    dest: "{{ images_build_dir }}/{{ item | basename }}"
    mode: "0600"
  loop: "{{ images_archives }}"

- name: Load | Load the archives into the engine
  community.docker.docker_image_load:
    path: "{{ images_build_dir }}/{{ item | basename }}"
  loop: "{{ images_archives }}"
  when: not ansible_check_mode

- name: Load | Tag upstream images for the cluster's registry
  community.docker.docker_image_tag:
    name: "{{ item.source | regex_replace('(:[^:/@]+)@.*$', '\\1') }}"  # an archive has tags, no digests
    repository: ["{{ item.image.name }}:{{ item.image.tag }}"]
  loop: "{{ __images_wanted | rejectattr('built') }}"
  loop_control:
    label: "{{ item.key }}"
  when: not ansible_check_mode

- name: Load | Push to the cluster's registry
  community.docker.docker_image_push:
    name: "{{ item.image.name }}"
    tag: "{{ item.image.tag }}"
  loop: "{{ __images_wanted }}"
  loop_control:
    label: "{{ item.key }}"
  when: not ansible_check_mode
