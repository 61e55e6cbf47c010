---
# As docs/install.md has it: a user whose sudo asks for a password, and host keys that nobody has seen yet.
ansible_user: deploy
ansible_become_password: only for this lab
ansible_ssh_common_args: >-
  -o StrictHostKeyChecking=accept-new -o IdentitiesOnly=yes
  -o UserKnownHostsFile=/run/monsterstack-lab/{{ lab_name }}/ssh/accepted

stacks: [monsterstack, edge]
monsterstack_settings: {hostname: monsters.example.org}

# The lab's repository in place of Docker's.
docker_engine_repository_url: http://198.18.32.1:8080
docker_engine_repository_fingerprint: "{{ lookup('ansible.builtin.file', '/run/monsterstack-lab/' ~ lab_name ~ '/repository/fingerprint') }}"
