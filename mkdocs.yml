---
# The manual as a searchable site: bin/docs site.
site_name: monsterstack.swarm
site_description: From bare Linux hosts to a highly available Docker Swarm, with Ansible
site_dir: artifacts/site
use_directory_urls: false
exclude_docs: _tools/
hooks: [docs/_tools/links.py, docs/_tools/redirects.py]
# Former names of pages, which redirect.
not_in_nav: |
  /command-line.md
  /looking.md
  /stack-file.md
theme:
  name: material
  font: false  # no requests to other hosts
  features: [navigation.sections, navigation.footer, search.highlight]
  palette:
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
  - Getting started:
      - coming-from-compose.md
      - tutorial.md
      - tutorial.fr.md
      - concepts.md
      - comparison.md
      - install.md
      - project.md
      - cli.md
      - servers.md
      - lab.md
      - upgrading.md
  - Stacks:
      - stacks.md
      - common-applications.md
      - multiple-stacks.md
      - adoption.md
      - edge.md
      - storage.md
      - postgres.md
      - secrets.md
      - builds.md
      - lint.md
      - compose-dialect.md
      - compose-files.md
      - templates.md
  - Releases:
      - rollouts.md
      - ci.md
      - notifications.md
      - health-checks.md
      - probe.md
      - hooks.md
      - services.md
      - jobs.md
      - locks.md
  - Cluster:
      - nodes.md
      - patching.md
      - unattended.md
      - node-failure.md
      - bastion.md
      - credentials.md
      - security.md
      - autolock.md
  - Monitoring and recovery:
      - status-and-doctor.md
      - logs.md
      - monitoring.md
      - map.md
      - portainer.md
      - troubleshooting.md
      - backups.md
      - archives.md
      - disaster.md
  - Reference:
      - playbooks.md
      - definition.md
      - plugins.md
      - known-faults.md
      - measurements.md
      - architecture.md
