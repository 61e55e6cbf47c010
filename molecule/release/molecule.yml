---
# Releases good and bad, the daily operations, stack files and locks. Each test brings its own small stack.
scenario:
  test_sequence: [destroy, create, converge, verify, destroy]
