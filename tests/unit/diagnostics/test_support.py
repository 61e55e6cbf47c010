"""The doctor names images whose support has ended, and no default is among them."""

import re
from datetime import UTC, date, datetime
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import support
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.references import (
    parse_reference,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.registry import plan as registry

STACKS = Path(__file__).resolve().parents[3] / "stacks"
# The day on which the defaults were last compared with their projects' policies.
REVIEWED = date(2026, 12, 30)


def has_ended(image, today=REVIEWED):
    name, tag, _digest = parse_reference(image)
    return support.unsupported(name, tag, today) is not None


@pytest.mark.parametrize(
    ("image", "ended"),
    [
        ("prom/prometheus:v3.5.3", True),
        ("mirror.example.com:5000/prom/prometheus:v3.14.0", True),
        ("grafana/grafana:12.3.1", True),
        ("grafana/grafana:13.1.4", False),
        ("portainer/agent:2.33.7-alpine", True),
        ("docker.io/library/redis:8.0", True),
        ("redis:7-alpine", False),
        ("redis:7.4", False),
        ("registry:2", True),
        ("traefik:v3", False),
        ("traefik:latest", False),
        ("shop/redis:1.0", False),
        ("redis", False),
    ],
)
def test_an_image_version_past_its_end_of_life_is_detected(image, ended):
    assert has_ended(image) is ended


def test_support_includes_its_last_day():
    days = (date(2027, 5, 24), date(2027, 5, 25))
    assert [has_ended("grafana/grafana:12.4.1", day) for day in days] == [False, True]


def test_every_default_image_is_still_supported():
    text = "".join(path.read_text() for path in STACKS.glob("*/.env"))
    text += (STACKS / "monsterstack/definition.yml").read_text()
    defaults = [*re.findall(r"(?:_IMAGE=|redis: )(\w\S+)", text), registry.DEFAULT_IMAGE]
    assert [image for image in defaults if has_ended(image)] == []
    for product in support.PRODUCTS:
        version = rf"/{product.paths[0]}:v?{re.escape(product.default)}\b"
        assert any(re.search(version, image) for image in defaults), product.title


@pytest.mark.parametrize(
    ("name", "stack", "image", "advice"),
    [
        ("portainer_agent", "portainer", "portainer/agent", "-e stack=portainer"),
        ("registry", "", "registry", "registry_image: docker.io/library/registry:3"),
    ],
)
def test_the_end_of_life_warning_explains_how_to_upgrade(name, stack, image, advice):
    service = {"full_name": name, "stack": stack, "image": image, "tag": "2.8"}
    other = {"full_name": "shop_web", "stack": "shop", "image": "shop/web", "tag": "2.8"}
    now = datetime(2026, 12, 30, tzinfo=UTC).timestamp()
    (found,) = support.check_images([service, other], now)
    assert (found.level, found.where) == ("warning", f"service {name}")
    assert advice in found.remedy
