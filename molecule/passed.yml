---
cluster:
default: "4d06cd07"
hosts:
monitoring:
one-server:
pipeline:
recovery:
release:
three-servers:
