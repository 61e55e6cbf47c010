---
minor_changes:
  - >-
    The route check reads the page. It warns of a redirect, link, form or script that points to localhost, to the container's
    port or to plain HTTP, and names the variables with that value.
  - >-
    The lint reports Traefik labels that have no effect. The rule ``route-access`` has those that would restrict access, and is
    an error in new projects.
bugfixes:
  - >-
    A route's ``path`` ends at a segment, so ``/blog`` no longer takes ``/blogroll``. Add a route for each such address that you
    need. Routes with ``users`` or ``allow`` keep all their addresses.
  - An open route whose ``path`` ends with a slash no longer outranks the routes below it, whose login it could bypass.
