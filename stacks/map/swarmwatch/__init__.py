"""Watches a Swarm through a read-only socket proxy: Prometheus metrics and a live map."""
