---
# Read by ansible-test: the Python versions that the hosts may have.
modules:
  python_requires: ">=3.9"
