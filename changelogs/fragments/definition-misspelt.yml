---
bugfixes:
  - stacks - a definition.yml with a slip in its name is refused. It was passed over.
