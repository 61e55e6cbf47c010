---
# Replace the address. Each server runs Debian, Ubuntu, Rocky Linux or AlmaLinux, and accepts your SSH key.
managers:  # 1, 3, 5 or 7
  hosts:
    m1: {ansible_host: 192.0.2.11}
    # m2: {ansible_host: 192.0.2.12}
    # m3: {ansible_host: 192.0.2.13}
workers:
  hosts:
    # w1: {ansible_host: 192.0.2.21, swarm_advertise_address: 10.0.0.21}  # with a private network
