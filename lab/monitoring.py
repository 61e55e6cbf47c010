"""The container images of the monitoring stacks. Pure."""

from __future__ import annotations

from lab.container import Container

CONTAINERS: tuple[Container, ...] = ()
