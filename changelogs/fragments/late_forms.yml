---
bugfixes:
  - edge - ``answer_within`` counts for GET and HEAD alone. A form that was answered late got the status 504, although no other task could be asked.
  - maintenance_page.yml - the page also comes before a route whose path has letters beyond ASCII.
