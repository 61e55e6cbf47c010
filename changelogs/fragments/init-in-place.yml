---
minor_changes:
  - >-
    ``monsterstack init . --host USER@ADDRESS --domain NAME --email ADDRESS`` creates a project around the folder's
    Compose file, and routes its web service.
  - With ``auto_tag`` in definition.yml, a release without a tag builds the changed sources.
  - With ``print_url`` in definition.yml, ``site.yml`` ends with the stack's URL, and warns if DNS points elsewhere.
  - Read-only subcommands print no recap. A command's help leaves out options that do not affect it; they stay accepted.
bugfixes:
  - An inventory without the group ``workers`` gets no warning.
  - A first run prints the headings of the phases for shared storage and the virtual IP.
