---
# One machine is manager and does the work: this one. Needs a system of docs/servers.md, or any Linux with Docker.
managers:
  hosts:
    localhost:
      ansible_connection: local
      # The address that other machines would reach this one by.
      ansible_host: "{{ lookup('ansible.builtin.pipe', 'hostname -I').split() | first }}"
