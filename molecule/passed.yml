---
cluster:
default: "24a86645"
hosts:
monitoring:
one-server:
pipeline:
recovery:
release:
three-servers:
