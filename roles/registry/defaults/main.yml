---
# managed: one registry in the cluster, made by this role. external: one that exists already.
registry_mode: managed

# Name and port by which every node knows the registry, and so the first part of each image's
# name. With `managed` the name is written into every node's /etc/hosts, pointing to the node itself: the
# routing mesh leads to the one task wherever it runs.
registry_host: registry.swarm.internal
registry_port: "{{ 443 if registry_path else 5443 }}"

# With `external`: the namespace of built images, such as an account at Docker Hub or GHCR, or a
# GitLab project (acme/shop).
registry_path: ""

# Who may push and pull. The password is made once, in the credentials folder, unless it is given;
# with `external` it must be given.
registry_user: swarm
registry_password: "{{ '' if registry_mode == 'external' else lookup('monsterstack.swarm.credential',
  'registry_password', folder=registry_credentials_dir) }}"

# A second login for pushing only, such as a CI job's token. It is not stored, and no service gets it.
# The login above then needs read access only.
registry_push_user: ""
registry_push_password: ""

# Logins at registries of others, from which nodes pull: a list of {address, username, password}. An
# account that may only read is enough.
registry_logins: []

# Folder on the controller for the private CA and the password.
# registry_credentials_dir: /path/on/the/controller

# Each of the files in that folder can be given as a text (PEM) instead, from a vault, say. Then
# neither the folder nor the file is needed. A pair that is given is not renewed by this role.
registry_ca_key: ""
registry_ca_certificate: ""
registry_key: ""
registry_certificate: ""

# The key with which the names of secrets are made from their contents.
registry_secret_key: "{{ lookup('monsterstack.swarm.credential', 'secret_key', folder=registry_credentials_dir,
  length=64, chars=['hexdigits']) }}"

# Days before its end at which the registry's certificate is made anew.
registry_certificate_renew_days: 60

# The registry's own image, and the archive (made with `docker save`) on the controller that holds
# it where no network does. Empty: docker.io/library/registry:3, but a running registry
# keeps its image until you name another image here.
registry_image: ""
registry_image_archive: ""

# The label that the one node with the registry's volume carries.
registry_node_label: monsterstack.registry

# The manager that creates the service and pushes, and the hosts one of which carries the label:
# inventory names, passed in by the playbook.
# registry_manager: m1
# registry_nodes: [m1]

# Limits of the service.
registry_limit_memory: 256M
registry_limit_cpus: 1.0

# Whether releases and teardowns remove built images that nothing names from the managed registry, and
# for how many days such an image stays at least. The playbooks read both from the inventory.
registry_auto_prune: true
registry_keep_days: 7

# Seconds that lock.yml waits for others who work on the cluster or a stack.
registry_lock_wait: 0

# What `monsterstack.swarm._host_info` said of this host; the playbook asks once and hands it on.
# registry_host_info: {}

# Address of this node, for /etc/hosts: one that the node itself has, also behind NAT.
registry_node_address: "{{ registry_host_info | monsterstack.swarm._local_address(ansible_host | default(inventory_hostname)) }}"

# With `tasks_from: standby.yml`: the images that this host pulls, as name@digest. The playbook passes them in.
registry_standby_images: []
