---
docker_engine_version: "26.1"
swarm_data_path_port: 8472

# The lab's repository in place of Docker's.
docker_engine_repository_url: http://198.18.31.1:8080
docker_engine_repository_fingerprint: "{{ lookup('ansible.builtin.file', '/run/monsterstack-lab/' ~ lab_name ~ '/repository/fingerprint') }}"
