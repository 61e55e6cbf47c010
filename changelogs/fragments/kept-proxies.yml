---
bugfixes:
  - >-
    lint - ``route-scheme`` prints the lines to correct if a routed nginx or Caddy expects TLS,
    redirects to HTTPS, or has no site for the route's host.
  - route check - a 400 for plain HTTP on a port for TLS is no longer blamed on the allowed hosts.
  - >-
    lint - ``secret-known`` lists an empty password whose database gets a default, as with
    ``${POSTGRES_PASSWORD:-dev}``.
  - >-
    lint - ``env-built`` no longer rejects a web server that takes only pages from a stage with the
    env file. Its remedy names only a bundler's variables for ``build.args``.
  - lint - ``route-address`` reports the site's own address if it still has an example file's domain.
  - lint - a required variable without a value no longer hides the findings about the application.
  - >-
    init - an external network that only led to a replaced proxy becomes a network of the stack.
  - env - the first value of a required variable is no longer called a change of an image.
