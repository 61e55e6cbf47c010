---
# Work that lasts as long as a test wants, as a build does: no task of the run is on a manager meanwhile.
- name: Work on the controller
  delegate_to: localhost
  become: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  block:
    - name: Tell the test
      ansible.builtin.copy:
        dest: "{{ go_on }}.waiting"
        content: ""
        mode: "0644"

    - name: Work until the test says so
      ansible.builtin.wait_for:
        path: "{{ go_on }}"
        timeout: 900
