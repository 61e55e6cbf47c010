---
- name: Key | Install gpg
  ansible.builtin.include_tasks: "{{ __docker_engine_manager }}/tools.yml"

# Beside the trusted file, until its fingerprint is known.
- name: Key | Download the repository's signing key
  ansible.builtin.get_url:
    url: "{{ __docker_engine_repository }}/gpg"
    dest: "{{ __docker_engine_key }}.download"
    mode: "0644"
    force: true
    timeout: 30

- name: Key | Read the key's fingerprints
  ansible.builtin.command:
    argv: [gpg, --batch, --no-options, --no-keyring, --trust-model, always, --show-keys, --with-colons, "{{ __docker_engine_key }}.download"]
  register: __docker_engine_keys
  changed_when: false
  failed_when: __docker_engine_keys.rc not in [0, 2]  # 2: the file holds no key, which is rejected below

# A package manager trusts every key of the file, so there must be no second one.
- name: Key | Reject any other key
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      {{ inventory_hostname }}: {{ __docker_engine_repository }}/gpg has the key {{ __docker_engine_found | join(', ') or '(none)' }},
      and {{ __docker_engine_fingerprint }} is expected. Nothing was installed from there. Check docker_engine_repository_url.
  vars:
    __docker_engine_found: "{{ __docker_engine_keys.stdout | regex_findall('(?ms)^pub:.*?^fpr:+([0-9A-F]+):') }}"
  when: __docker_engine_found != [__docker_engine_fingerprint | replace(' ', '') | upper]

- name: Key | Install the repository's signing key
  ansible.builtin.copy:
    src: "{{ __docker_engine_key }}.download"
    dest: "{{ __docker_engine_key }}"
    remote_src: true
    mode: "0644"
