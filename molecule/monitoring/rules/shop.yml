---
# A user's own rule.
groups:
  - name: shop
    rules:
      - alert: ManyPictures
        expr: sum(rate(pictures_total[5m])) > 1000
        annotations:
          summary: "{{ $value }} pictures a second."
