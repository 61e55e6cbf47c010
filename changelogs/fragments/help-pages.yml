---
minor_changes:
  - "``monsterstack help`` starts with the 15 commands of a first year."
  - "``monsterstack help checks`` lists the lint's rules and the checks of preflight and the doctor, and ``monsterstack help
    NAME`` explains one. This replaces their tables in the manual."
