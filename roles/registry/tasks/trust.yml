---
- name: Trust | Install the registry's CA certificate
  monsterstack.swarm._files:
    call: write
    arguments:
      folders: "{{ {__registry_trusted_file | dirname: '0755'} }}"
      # A dry run before the first run has no CA.
      files: "{{ {} if ansible_check_mode else {__registry_trusted_file: __registry_trusted_text} }}"
      modes: "{{ {__registry_trusted_file: '0444'} }}"  # CIS 3.8
  vars:
    __registry_trusted_file: /etc/docker/certs.d/{{ __registry_address }}/ca.crt
    __registry_trusted_text: "{{ __registry_ca_pem }}\n"

# The next task would correct our line where it is, also below somebody else's.
- name: Trust | Remove an outdated entry from /etc/hosts
  ansible.builtin.lineinfile:
    path: "{{ item.key }}"
    regexp: ^\s*[^#\s]+\s+{{ registry_host | regex_escape }}\s*(#|$)
    state: absent
  loop: "{{ {'/etc/hosts': registry_host_info.hosts} | combine(registry_host_info.hosts_templates) | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
  when: item.value[registry_host] | default(registry_node_address) != registry_node_address

- name: Trust | Add the registry to /etc/hosts
  ansible.builtin.lineinfile:
    path: "{{ item }}"
    # The resolver takes a name's first line. One that has other names too is somebody else's, and stays.
    regexp: ^\s*[^#\s]+\s+{{ registry_host | regex_escape }}\s*(#|$)
    insertbefore: ^[^#]*\s{{ registry_host | regex_escape }}([#\s]|$)
    firstmatch: true
    line: "{{ registry_node_address }} {{ registry_host }}"
  # Where cloud-init manages /etc/hosts it writes the file anew at every boot, from its template.
  loop: "{{ ['/etc/hosts'] + registry_host_info.hosts_templates.keys() | list }}"
