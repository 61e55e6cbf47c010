ARG REGISTRY=docker.io
FROM ${REGISTRY}/miniflux/miniflux:2.2
COPY miniflux.conf /etc/miniflux.conf
CMD ["/usr/bin/miniflux", "-config-file", "/etc/miniflux.conf"]
