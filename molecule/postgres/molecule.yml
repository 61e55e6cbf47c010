---
# PostgreSQL and alerts on three managers, while a client numbers its writes. The tests deploy it, because they run its S3 server.
scenario:
  test_sequence: [destroy, syntax, create, verify, destroy]
