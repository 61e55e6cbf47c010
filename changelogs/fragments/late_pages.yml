---
known_issues:
  - edge - with ``answer_within``, a service whose tasks are all late is asked five times for each page. A busy one may not recover from a stall.
