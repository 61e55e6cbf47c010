---
cluster:
default: "24a86645"
hosts:
monitoring: "fa1decf5"
one-server:
pipeline: "40f7c8c3"
recovery:
release:
three-servers: "40f7c8c3"
