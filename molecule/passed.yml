---
cluster:
default: "55269ed5"
hosts:
monitoring:
one-server:
pipeline:
recovery:
release:
three-servers:
