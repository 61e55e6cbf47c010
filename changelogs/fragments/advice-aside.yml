---
bugfixes:
  - stacks - the refusal of a definition under another name also offers to move it away. Renaming an old one would bring its settings back.
  - backup - a forced backup no longer advises force.
