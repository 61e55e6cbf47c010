---
- name: Look at the result from outside and inside
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    project: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    artifacts: "{{ lookup('ansible.builtin.env', 'ARTIFACTS') or project ~ '/artifacts' }}"
    scenario: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') | basename }}"
    suite: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}"
    log: "{{ artifacts }}/pytest-{{ scenario }}.log"
    # By the name of bin/test's step, which counts them.
    junit: "{{ artifacts }}/junit-{{ scenario }}.xml"
  tasks:
    - name: Run the tests, with their progress in {{ log }}
      # A shell, because Ansible shows nothing before a command has ended.
      ansible.builtin.shell:
        cmd: >-
          set -o pipefail; mkdir -p {{ artifacts | quote }};
          {{ ansible_playbook_python | quote }} -u -m pytest -v -o console_output_style=times
          --durations=0 --durations-min=1 --junitxml={{ junit | quote }} {{ suite | quote }}/tests
          {{ pytest_options | default([]) | map('quote') | join(' ') }}
          | tee {{ log | quote }}
        executable: /bin/bash
        chdir: "{{ project }}"
      environment:
        CLUSTER_INVENTORY: "{{ suite }}/inventory"
      changed_when: false
      register: verify_tests

    - name: What they said
      ansible.builtin.debug:
        msg: "{{ verify_tests.stdout_lines[-5:] | join('\n') }}"
