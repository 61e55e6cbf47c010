---
- name: Open | Read the archives, and restore missing credentials
  monsterstack.swarm._controller:
    call: archive.open_with_credentials
    arguments:
      archives: "{{ archive_files }}"
      stack: "{{ archive_stack }}"
      folder: "{{ archive_folder }}"
      local_dir: "{{ __archive_restored }}"
      credentials_dir: "{{ archive_credentials_dir }}"
      keys: "{{ archive_keys }}"
  register: archive_opened
  run_once: true  # so every host of the play has the answer
