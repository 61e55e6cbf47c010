---
minor_changes:
  - >-
    Route checks - a first release, and each release or doctor run of a private site, looks at the site as a browser does.
    One list names missing scripts and styles, a laptop's address in a script, a login form that refuses the browser's
    ``Origin``, and a site that gives only 404. The look submits that form empty.
  - >-
    Route checks - for a new site with a refused host or a debug page, the message has the ``env set`` command that corrects it.
  - The doctor reports a running stack whose last release failed.
bugfixes:
  - >-
    Route checks - a 502 from the stack's own proxy names the service that is not ready, and shows its log.
  - >-
    Route checks - a request for a debug page that gets 502, 503 or 504 counts as not checked, and no longer as passed.
breaking_changes:
  - >-
    A first release fails if all its routes respond with 400. If that response is right, give a route ``expect: 400``.
  - >-
    The doctor fails for a public debug page or a host filter, as a release does. Correct it, or accept it as the message says.
