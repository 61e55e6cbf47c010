---
breaking_changes:
  - Edge - a request that matches no route gets the maintenance page with status 503 instead of 404, so clients and
    search engines try again while the edge starts and during a recovery. Run ``monsterstack deploy --stack edge``.
