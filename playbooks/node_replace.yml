---
# ansible-playbook playbooks/node_replace.yml -e node=w2 [-e data=lost]: a machine that was installed
# anew under the same name takes the place of the earlier one. site.yml does the same where no data is at stake.
- name: Apply the inventory with the new node
  ansible.builtin.import_playbook: site.yml
  vars:
    survey_operation: node_replace
    survey_replace: true
