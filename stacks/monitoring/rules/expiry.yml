---
# What expires or waits for a person: docs/unattended.md. tests/monitoring/expiry.yml has a case for each alert.
# swarm-metrics.timer writes the series swarm_host_* and swarm_registry_* on each node, once an hour.
groups:
  - name: expiry
    interval: 1m
    rules:
      # The limits are those of CertificateExpiring.
      - alert: RegistryCertificateExpiring
        expr: >-
          min by (registry) (swarm_registry_certificate_expiry_timestamp_seconds - time()
          < clamp_max((swarm_registry_certificate_expiry_timestamp_seconds - swarm_registry_certificate_start_timestamp_seconds) / 4, 21 * 86400)
          or swarm_registry_certificate_expiry_timestamp_seconds - time() < 60 * 86400
          and swarm_registry_certificate_expiry_timestamp_seconds - swarm_registry_certificate_start_timestamp_seconds > 180 * 86400)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The certificate of the registry {{ $labels.registry }} expires in {{ $value | humanizeDuration }}.
          command: monsterstack doctor

      - alert: AuthorityExpiring
        expr: min by (registry) (swarm_registry_ca_expiry_timestamp_seconds or swarm_ca_expiry_timestamp_seconds) - time() < 60 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The CA of {{ or $labels.registry "the swarm" }} expires in {{ $value | humanizeDuration }}.
          command: monsterstack doctor

      # With last_over_time, a failed scrape does not restart the wait.
      - alert: RebootRequired
        expr: max by (node) (last_over_time(swarm_host_reboot_required[15m])) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} needs a reboot for its installed updates."
          command: monsterstack maintenance patch

      # Automatic updates get two nights.
      - alert: SecurityUpdatesPending
        expr: max by (node) (last_over_time(swarm_host_security_updates[15m])) > 0
        for: 2d
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} lacks {{ $value }} security updates."
          command: monsterstack maintenance patch

      - alert: HostMetricsStale
        expr: time() - max by (node) (swarm_host_checked_timestamp_seconds) > 6 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} no longer reports its pending patches and the registry's certificate."
          command: systemctl status swarm-metrics.timer swarm-metrics.service

      # The label path is the image's name without its registry.
      - record: service:image
        expr: max by (stack, service, path, tag) (label_replace(swarm_service_info, "path", "$2", "image", "([^/]*[.:][^/]*/|localhost/)?(.+)"))
      # The last day with security fixes, as YYYYMMDD. A test compares these with the doctor's dates.
      - record: service:support_end:date
        expr: >-
          20260731 * service:image{path=~"(prom|prometheus)/prometheus", tag=~"v?([0-2]|3[.]([0-9]|1[0-2]))([.-].*)?"}
          or 20270731 * service:image{path=~"(prom|prometheus)/prometheus", tag=~"v?(3[.]13)([.-].*)?"}
          or 20261216 * service:image{path=~"(prom|prometheus)/prometheus", tag=~"v?(3[.]1[4-6])([.-].*)?"}
          or 20260819 * service:image{path=~"grafana/grafana(-oss)?", tag=~"v?([0-9]|1[01]|12[.][0-3])([.-].*)?"}
          or 20270524 * service:image{path=~"grafana/grafana(-oss)?", tag=~"v?(12[.]4)([.-].*)?"}
          or 20270109 * service:image{path=~"grafana/grafana(-oss)?", tag=~"v?(13[.]0)([.-].*)?"}
          or 20270320 * service:image{path=~"grafana/grafana(-oss)?", tag=~"v?(13[.]1)([.-].*)?"}
          or 20261130 * service:image{path=~"portainer/(portainer-ce|agent)", tag=~"v?([01]|2[.]([1-3]?[0-9]|4[0-4]))([.-].*)?"}
          or 20270531 * service:image{path=~"portainer/(portainer-ce|agent)", tag=~"v?(2[.]45)([.-].*)?"}
          or 20240729 * service:image{path=~"(library/)?redis", tag=~"v?([0-5]|[67][.]0)([.-].*)?"}
          or 20261201 * service:image{path=~"(library/)?redis", tag=~"v?(8[.]0)([.-].*)?"}
          or 20300901 * service:image{path=~"(library/)?redis", tag=~"v?(8[.]2)([.-].*)?"}
          or 20240212 * service:image{path=~"(library/)?traefik", tag=~"v?([01]|2[.]([0-9]|10))([.-].*)?"}
          or 20260816 * service:image{path=~"(library/)?traefik", tag=~"v?(3[.][0-6])([.-].*)?"}
          or 20260101 * service:image{path=~"(library/)?haproxy", tag=~"v?(3[.]1)([.-].*)?"}
          or 20300401 * service:image{path=~"(library/)?haproxy", tag=~"v?(3[.]2)([.-].*)?"}
          or 20250403 * service:image{path=~"(library/)?registry", tag=~"v?([0-2])([.-].*)?"}

      - alert: ImageUnsupported
        expr: last_over_time(service:support_end:date[15m]) < scalar(year() * 10000 + month() * 100 + day_of_month())
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} runs {{ $labels.path }}:{{ $labels.tag }}, which gets no more security fixes."
          command: monsterstack doctor
