---
# Built images go to a registry inside the cluster. To use a hosted one, uncomment these lines.
# registry_mode: external
# registry_host: registry.gitlab.com  # or ghcr.io, or docker.io
# registry_path: acme/shop            # the GitLab project, or the account at GHCR or Docker Hub
# registry_user: deploy               # the nodes pull with this login: a long-lived, read-only token
# registry_password: "{{ vault_registry_token }}"

# Images are pushed with this login, if it is set. The pipeline passes its job's token.
registry_push_user: "{{ lookup('ansible.builtin.env', 'REGISTRY_PUSH_USER') if registry_mode | default('') == 'external' else '' }}"
registry_push_password: "{{ lookup('ansible.builtin.env', 'REGISTRY_PUSH_PASSWORD') if registry_push_user else '' }}"
