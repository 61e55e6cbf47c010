ARG DEBIAN_IMAGE=docker.io/library/debian:13-slim

FROM ${DEBIAN_IMAGE}
COPY . /srv/
# A new tag installs Debian's current packages.
ARG VERSION
ARG PACKAGES=""
ARG POSTGRES_VERSION=17
RUN sh /srv/install.sh
USER 999:999
# The official image of PostgreSQL, as a base, has another signal.
STOPSIGNAL SIGTERM
ENTRYPOINT ["tini", "--", "pgcluster"]
