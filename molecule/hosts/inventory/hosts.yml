---
# prepare.yml gives m1 and w2 the names of other systems, and makes w3 a rented server.
managers:
  hosts:
    m1:  # Rocky Linux 9 with firewalld
      ansible_host: 198.18.11.11
      lab_private: 10.111.0.11
      lab_image: dnf
      zone: a
      ansible_python_interpreter: /usr/bin/python3.9
      docker_engine_version: "26.1"
workers:
  hosts:
    w1:  # Debian 13, which has its own engine already
      ansible_host: 198.18.11.21
      lab_private: 10.111.0.21
      zone: b
      docker_engine_firewall: true
      docker_engine_security_updates: nightly
    w2:  # Ubuntu 24.04
      ansible_host: 198.18.11.22
      lab_private: 10.111.0.22
      lab_image: bare
      zone: a
      ansible_port: 2222
      docker_engine_firewall: true
    w3:  # Debian 12 with ufw. As in docs/install.md, sudo asks for a password, and the host key is new.
      ansible_host: 198.18.11.23
      lab_private: 10.111.0.23
      lab_image: debian12
      zone: b
      ansible_user: deploy
      ansible_become_password: only for this lab
      ansible_ssh_common_args: >-
        -o StrictHostKeyChecking=accept-new -o IdentitiesOnly=yes
        -o UserKnownHostsFile={{ lab_folder }}/ssh/accepted
