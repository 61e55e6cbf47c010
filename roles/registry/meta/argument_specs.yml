---
argument_specs:
  main:
    short_description: A private registry with TLS and a login, trusted by every node
    description:
      - Leaves C(registry_locked), what the cluster's lock answered, for those that look at the hosts after it.
    options:
      registry_mode:
        type: str
        choices: [managed, external]
        default: managed
        description: Whether the role makes the registry or uses one that exists.
      registry_host:
        type: str
        default: registry.swarm.internal
        description: Name by which the nodes know the registry.
      registry_port:
        type: int
        description: Port by which the nodes know the registry. The default is 5443, or 443 with O(registry_path).
      registry_path:
        type: str
        default: ""
        description: The namespace of built images in an external registry, such as V(acme/shop).
      registry_push_user:
        type: str
        default: ""
        description: A user that only pushes, instead of O(registry_user). Its login is not stored.
      registry_push_password:
        type: str
        default: ""
        description: The password of O(registry_push_user), such as the token of a CI job.
      registry_user:
        type: str
        default: swarm
        description: Who pushes and pulls.
      registry_password:
        type: str
        description: The password of O(registry_user). By default one is made once and kept in O(registry_credentials_dir), unless O(registry_mode=external).
      registry_standby_images:
        type: list
        elements: str
        default: []
        description: The images that C(standby.yml) pulls on this host, as C(name@digest).
      registry_logins:
        type: list
        elements: dict
        default: []
        description: Logins at registries of others, each with C(address), C(username) and C(password).
        options:
          address:
            type: str
            description: The registry's host.
          username:
            type: str
            description: The user's name.
          password:
            type: str
            no_log: true
            description: The password or token.
      registry_credentials_dir:
        type: str
        required: true
        description: Folder on the controller for the private CA and the password.
      registry_ca_key:
        type: str
        default: ""
        description: The private CA's key, instead of a file in the folder.
      registry_ca_certificate:
        type: str
        default: ""
        description: The private CA's certificate, instead of a file in the folder.
      registry_key:
        type: str
        default: ""
        description: The key of the registry's certificate, instead of a file in the folder.
      registry_certificate:
        type: str
        default: ""
        description: The registry's certificate, instead of a file in the folder. The role does not renew it.
      registry_secret_key:
        type: str
        description: Key with which the names of secrets are made from their contents. By default one is made once and kept in O(registry_credentials_dir).
      registry_certificate_renew_days:
        type: int
        default: 60
        description: Days before its end at which the certificate is made anew.
      registry_image:
        type: str
        default: ""
        description:
          - The image of the registry itself, of version 2 or 3.
          - Empty means C(docker.io/library/registry:3), but a running registry keeps its image.
      registry_image_archive:
        type: str
        default: ""
        description: Archive on the controller to load O(registry_image) from.
      registry_node_label:
        type: str
        default: monsterstack.registry
        description: The label of the node that holds the registry's volume.
      registry_manager:
        type: str
        required: true
        description: The manager (inventory name) that creates the service.
      registry_nodes:
        type: list
        elements: str
        required: true
        description: The hosts (inventory names) one of which carries O(registry_node_label).
      registry_limit_memory:
        type: str
        default: 256M
        description: Memory limit of the registry.
      registry_limit_cpus:
        type: float
        default: 1.0
        description: CPU limit of the registry.
      registry_auto_prune:
        type: bool
        default: true
        description: Whether releases and teardowns remove built images that nothing names from the managed registry.
      registry_keep_days:
        type: int
        default: 7
        description: Days for which such an image stays at least.
      registry_lock_wait:
        type: int
        default: 0
        description: Seconds that C(tasks_from=lock.yml) waits for others who work on the cluster or a stack.
      registry_host_info:
        type: dict
        required: true
        description: The result of C(_host_info) for this host.
      registry_node_address:
        type: str
        description: Address of this node, for C(/etc/hosts). By default one that the node itself has.
