---
minor_changes:
  - Output - with several stacks, ``apply`` reports a stack's failure at once, and the full cause at its end.
  - Output - a release's summary gives a server's inventory name if its host name differs.
  - Output - ``init`` warns of a ``.env`` that git ignores and the Dockerfile copies into the image.
