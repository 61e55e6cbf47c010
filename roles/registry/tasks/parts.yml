---
- name: Make the node resolve and trust the registry
  ansible.builtin.include_tasks: trust.yml
  when: "'trust' in __registry_plan.parts"

- name: Load the registry's image from an archive
  ansible.builtin.include_tasks: image.yml
  when: "'image' in __registry_plan.parts"

- name: Run the registry
  ansible.builtin.include_tasks: service.yml
  when: "'service' in __registry_plan.parts"

- name: Update the services' registry logins
  ansible.builtin.include_tasks: handover.yml
  when: "'login' in __registry_plan.parts"

# By what is there, not by what this run did: an interrupted one leaves it to the next.
- name: Remove the registry's unused secrets
  ansible.builtin.include_tasks: clean.yml
  when: "'clean' in __registry_plan.parts"
