# A node of the lab as a container. bin/lab builds it, and passes the lists of lab/recipes.py.
ARG BASE_IMAGE=docker.io/library/debian:13

FROM ${BASE_IMAGE}
SHELL ["/bin/bash", "-o", "pipefail", "-c"]

ARG PACKAGES
# A server's current packages, from a list of words. Unlike a container, it starts the daemons that are installed later.
# hadolint ignore=DL3008,SC2086
RUN if ! dpkg --status $PACKAGES >/dev/null 2>&1; then \
        apt-get update \
        && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $PACKAGES; \
    fi \
    && rm -rf /var/lib/apt/lists/* /usr/sbin/policy-rc.d /etc/ssh/ssh_host_*

COPY overlay /tmp/overlay
COPY on_docker/node-init /usr/sbin/node-init
ARG MASKED
# The further masks keep a node away from its host's devices, kernel settings and kernel log.
# poweroff ends the container with 0, so that Docker restarts it only after reboot.
# hadolint ignore=SC2086
RUN cp -r --remove-destination /tmp/overlay/etc / && rm -r /tmp/overlay && chmod 755 /usr/sbin/node-init \
    && { id ops || useradd --create-home --uid 1000 --shell /bin/bash ops; } \
    && systemctl mask --quiet $MASKED systemd-sysctl.service systemd-udevd.service \
        systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-journald-audit.socket \
    && mkdir -p /etc/lab /etc/systemd/system-generators /etc/systemd/system/systemd-poweroff.service.d \
    && for name in getty gpt-auto ssh; do \
        ln -sf /dev/null "/etc/systemd/system-generators/systemd-$name-generator"; done \
    && printf '[Unit]\nSuccessAction=exit-force\n' >/etc/systemd/system/systemd-poweroff.service.d/exit.conf \
    && echo ReadKMsg=no >>/etc/systemd/journald.conf

ENV container=docker
STOPSIGNAL SIGRTMIN+4
ENTRYPOINT ["/usr/sbin/node-init"]
