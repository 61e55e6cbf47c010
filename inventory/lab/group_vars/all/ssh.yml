---
# How Ansible reaches the lab's machines: the lab writes the key and the host keys.
# Those of containers are in the user's home, those of virtual machines in /run.
lab_home_folder: "{{ '~/.local/state/monsterstack-lab/' | expanduser }}{{ lab_name }}"
lab_folder: "{{ lab_home_folder if lab_home_folder is exists else '/run/monsterstack-lab/' ~ lab_name }}"
ansible_user: ops
ansible_python_interpreter: /usr/bin/python3
ansible_ssh_private_key_file: "{{ lab_folder }}/ssh/id_ed25519"
ansible_ssh_common_args: >-
  -o UserKnownHostsFile={{ lab_folder }}/ssh/known_hosts
  -o StrictHostKeyChecking=yes -o IdentitiesOnly=yes
