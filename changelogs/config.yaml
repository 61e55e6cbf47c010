---
title: monsterstack.swarm
add_plugin_period: true
changes_file: changelog.yaml
changes_format: combined
changelog_nice_yaml: true
output:
  - file: CHANGELOG.md
    format: md
keep_fragments: false
mention_ancestor: true
new_plugins_after_name: removed_features
notesdir: fragments
prelude_section_name: release_summary
prelude_section_title: Release summary
sanitize_changelog: true
sections:
  - [major_changes, Major changes]
  - [breaking_changes, Breaking changes]
  - [deprecated_features, Deprecated features]
  - [removed_features, Removed features]
  - [security_fixes, Security fixes]
  - [minor_changes, Minor changes]
  - [bugfixes, Bug fixes]
  - [known_issues, Known issues]
trivial_section_name: trivial
use_fqcn: true
