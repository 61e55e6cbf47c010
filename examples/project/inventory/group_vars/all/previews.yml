---
# What the pipeline's preview instances need. There is nothing to fill in.

# One certificate for all previews. Let's Encrypt issues it only with a DNS provider.
edge_names: "{{ [] if edge_env.ACME_EMAIL is defined and edge_env.ACME_DNS_PROVIDER is undefined else ['*.preview.' ~ domain] }}"

# A runner keeps no files, so a preview's generated passwords are derived from the cluster's key and its name.
preview_generated: "{{ (lookup('ansible.builtin.file', ('stacks/shop/definition.yml' | realpath)) | from_yaml).stack_definition.secrets | default({})
  | dict2items | selectattr('value', 'search', 'swarm.credential') | map(attribute='key') }}"
preview_passwords: "{{ dict(preview_generated | zip(preview_generated | zip_longest([], fillvalue=lookup('ansible.builtin.env', 'PREVIEW') ~ secret_key)
  | map('join', ' ') | map('hash', 'sha256'))) }}"
