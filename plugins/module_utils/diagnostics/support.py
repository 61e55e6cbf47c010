# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The doctor's findings about running images that get no more security fixes.

The dates are from the projects' release policies. A version that is not listed gets no finding.
stacks/monitoring/rules/expiry.yml has the same dates for the alert, which a test enforces.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date, datetime, timezone
from typing import Any

from ..images.resolution import path_in_registry
from ..model.findings import Finding, warning

Series = tuple[int, int]

REGISTRY_SERVICE = "registry"
VERSION = re.compile(r"v?(\d+)(?:\.(\d+))?(?:[.-].*)?")


@dataclass(frozen=True)
class Span:
    """The series from `first` to `last`, none of which gets fixes after the day `end`."""

    first: Series
    last: Series
    end: date


@dataclass(frozen=True)
class Product:
    """A program, the paths of its images in a registry, and the version that we deploy."""

    title: str
    paths: tuple[str, ...]
    default: str
    spans: tuple[Span, ...]


PRODUCTS = (
    Product(
        "Prometheus",
        ("prom/prometheus", "prometheus/prometheus"),
        "3.13",
        (
            Span((0, 0), (3, 12), date(2026, 7, 31)),
            Span((3, 13), (3, 13), date(2027, 7, 31)),
            Span((3, 14), (3, 16), date(2026, 12, 16)),
        ),
    ),
    Product(
        "Grafana",
        ("grafana/grafana", "grafana/grafana-oss"),
        "12.4",
        (
            Span((0, 0), (12, 3), date(2026, 8, 19)),
            Span((12, 4), (12, 4), date(2027, 5, 24)),
            Span((13, 0), (13, 0), date(2027, 1, 9)),
            Span((13, 1), (13, 1), date(2027, 3, 20)),
        ),
    ),
    Product(
        "Portainer",
        ("portainer/portainer-ce", "portainer/agent"),
        "2.45",
        (Span((0, 0), (2, 44), date(2026, 11, 30)), Span((2, 45), (2, 45), date(2027, 5, 31))),
    ),
    Product(
        "Redis",
        ("redis", "library/redis"),
        "8.12",
        (
            Span((0, 0), (6, 0), date(2024, 7, 29)),
            Span((7, 0), (7, 0), date(2024, 7, 29)),
            Span((8, 0), (8, 0), date(2026, 12, 1)),
            Span((8, 2), (8, 2), date(2030, 9, 1)),
        ),
    ),
    Product(
        "Traefik",
        ("traefik", "library/traefik"),
        "3.8",
        (Span((0, 0), (2, 10), date(2024, 2, 12)), Span((3, 0), (3, 6), date(2026, 8, 16))),
    ),
    Product(
        "HAProxy",
        ("haproxy", "library/haproxy"),
        "3.4",
        (Span((3, 1), (3, 1), date(2026, 1, 1)), Span((3, 2), (3, 2), date(2030, 4, 1))),
    ),
    # Version 2 has had no release since 3.0.0.
    Product(
        "Distribution",
        ("registry", "library/registry"),
        "3",
        (Span((0, 0), (2, 99), date(2025, 4, 3)),),
    ),
)


def unsupported(image: str, tag: str, today: date) -> Product | None:
    """Return the product of an image (its name, without the tag) whose support has ended.

    A tag with a major version alone means the newest series of that version.
    """
    version = VERSION.fullmatch(tag)
    product = next((one for one in PRODUCTS if path_in_registry(image) in one.paths), None)
    if not version or not product:
        return None
    series = (int(version[1]), int(version[2] or 99))
    ended = any(one.first <= series <= one.last and one.end < today for one in product.spans)
    return product if ended else None


def check_images(services: Iterable[Mapping[str, Any]], now: float) -> list[Finding]:
    """Return a warning for each service of the status that runs an unsupported image."""
    today = datetime.fromtimestamp(now, timezone.utc).date()
    return [
        warning(
            f"service {service['full_name']}",
            f"it runs {product.title} {service['tag']}, which gets no more security fixes",
            _remedy(product, service, today),
            "image-support",
        )
        for service in services
        if (product := unsupported(service.get("image", ""), service.get("tag", ""), today))
    ]


def _remedy(product: Product, service: Mapping[str, Any], today: date) -> str:
    if service["full_name"] == REGISTRY_SERVICE:
        return (
            f"Set registry_image: docker.io/library/registry:{product.default}, and run site.yml."
        )
    if not service["stack"]:
        return "Update the service to a maintained version."
    if unsupported(product.paths[0], product.default, today):
        first = "Name a maintained version in the inventory or the stack file."
    else:
        first = f"If the inventory or your stack file names the image, set {product.default} there."
    command = f"rolling_update.yml -e stack={service['stack']} -e pull=true"
    return f"{first} Back up its data, then run {command}"
