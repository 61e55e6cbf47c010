---
# The manual as a searchable site: bin/docs site.
site_name: monsterstack.swarm
site_description: From bare Linux hosts to a highly available Docker Swarm, with Ansible
site_dir: artifacts/site
use_directory_urls: false
exclude_docs: _tools/
hooks: [docs/_tools/links.py, docs/_tools/search.py]
plugins:
  - search:
      # Each word of a query is a prefix, so the "a" of "restore a file" would find "Architecture".
      # As separators, such words drop out of the query.
      separator: '[\s\-]+|\b(?:[Aa]n?|[Tt]he|[Hh]ow|[Ii][nst]?|[Mm]y|and|can|do|for|from|o[fnr]|to|with)(?=\s|$)'
theme:
  name: material
  font: false  # no requests to other hosts
  features: [navigation.sections, navigation.footer, search.highlight]
  palette:
    # The first two entries follow the system, and take their colours from the last two. A browser
    # stores its entry's position for good, and may have stored the first or the second.
    - {media: "(prefers-color-scheme)"}
    - {media: "(prefers-color-scheme)"}
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc: {permalink: true}
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
nav:
  - Overview: README.md
  - Guide:
      - coming-from-compose.md
      - daily-work.md
      - multiple-stacks.md
      - backups.md
      - using-backups.md
      - three-servers.md
      - troubleshooting.md
  - Learning:
      - concepts.md
      - tutorial.md
      - tutorial.fr.md
      - project.md
      - comparison.md
  - Applications:
      - compose-dialect.md
      - stacks.md
      - compose-files.md
      - common-applications.md
      - edge.md
      - builds.md
      - secrets.md
      - jobs.md
      - templates.md
      - adoption.md
  - Releases:
      - rollouts.md
      - health-checks.md
      - probe.md
      - lint.md
      - ci.md
      - notifications.md
      - hooks.md
      - locks.md
  - Data:
      - storage.md
      - container-data.md
      - postgres.md
      - archives.md
      - disaster.md
  - Servers:
      - install.md
      - servers.md
      - nodes.md
      - node-failure.md
      - patching.md
      - unattended.md
      - credentials.md
      - security.md
      - bastion.md
      - autolock.md
  - Monitoring:
      - status-and-doctor.md
      - logs.md
      - monitoring.md
      - map.md
      - portainer.md
  - Reference:
      - cli.md
      - playbooks.md
      - definition.md
      - plugins.md
      - known-faults.md
      - measurements.md
      - upgrading.md
  - Contributing:
      - contributing/architecture.md
      - contributing/lab.md
      - contributing/benchmarks.md
