"""daemon.json: what the host has stays, unless somebody says otherwise."""

from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.settings import (
    engine_refusals,
    engine_settings,
)
from tests.unit.machines import machine

DEFAULTS = {
    "no-new-privileges": True,
    "log-driver": "json-file",
    "log-opts": {"max-size": "10m", "max-file": "3"},
}
JOURNAL = {"log-driver": "journald", "log-opts": {"tag": "x"}, "no-new-privileges": True}
ROWS: dict[str, tuple[dict[str, Any] | None, dict[str, Any], dict[str, Any]]] = {
    "no file": (None, {}, DEFAULTS),
    "what we wrote": (DEFAULTS, {}, DEFAULTS),
    "mirrors stay": (
        {"registry-mirrors": ["https://a"], "insecure-registries": ["b:5000"]},
        {},
        {"registry-mirrors": ["https://a"], "insecure-registries": ["b:5000"], **DEFAULTS},
    ),
    "ours are added, first": (
        {"registry-mirrors": ["https://a", "https://c"]},
        {"mirrors": ["https://c"], "insecure": ["d:5000"]},
        {
            "registry-mirrors": ["https://c", "https://a"],
            "insecure-registries": ["d:5000"],
            **DEFAULTS,
        },
    ),
    "another log driver stays": (JOURNAL, {"log_max_size": "50m"}, JOURNAL),
    "log options stay": (
        {"log-opts": {"max-size": "50m", "labels": "x"}},
        {},
        {**DEFAULTS, "log-opts": {"max-size": "50m", "max-file": "3", "labels": "x"}},
    ),
    "log options asked for": (
        {"log-opts": {"max-size": "50m"}},
        {"log_max_size": "20m", "log_max_file": 5},
        {**DEFAULTS, "log-opts": {"max-size": "20m", "max-file": "5"}},
    ),
    "privileges that are allowed stay": (
        {"no-new-privileges": False},
        {},
        {**DEFAULTS, "no-new-privileges": False},
    ),
    # With the options of json-file beside journald the engine does not start.
    "another log driver asked for": (
        DEFAULTS,
        {"config": {"log-driver": "journald"}},
        {"no-new-privileges": True, "log-driver": "journald"},
    ),
    "the usual one asked for": (
        JOURNAL,
        {"config": {"log-driver": "json-file"}},
        DEFAULTS,
    ),
    # Nor with one setting in the file and on the command line.
    "what the engine has as flags": (
        {"debug": True},
        {"flags": ["log-driver", "no-new-privileges"]},
        {"debug": True},
    ),
    "over all of it": (
        {"registry-mirrors": ["https://a"], "debug": True},
        {"config": {"registry-mirrors": None, "debug": False}, "insecure": ["d:5000"]},
        {"insecure-registries": ["d:5000"], "debug": False, **DEFAULTS},
    ),
}


@pytest.mark.parametrize(("existing", "inputs", "expected"), ROWS.values(), ids=ROWS)
def test_engine_settings_merge_with_the_existing_file_and_are_idempotent(
    existing: dict[str, Any] | None, inputs: dict[str, Any], expected: dict[str, Any]
) -> None:
    once = engine_settings(existing, **{"config": {}, **inputs})
    assert once == expected
    assert engine_settings(once, **{"config": {}, **inputs}) == once


DOCKER = "/var/lib/docker"
# Each row: daemon.json as it is, what it would be, where the engine has its data, and a piece of
# the refusal; none: it gets the settings.
PARTED: dict[str, tuple[str, dict[str, Any], str, str]] = {
    "another folder": ("{}", {"data-root": "/srv/docker"}, DOCKER, f"Set data-root to {DOCKER}"),
    "the folder behind the link": ("{}", {"data-root": "/srv/docker"}, "/srv/docker", ""),
    "no folder, and a link at the usual place": ("{}", {}, "/srv/docker", ""),
    "the usual folder again": ('{"data-root": "/srv/docker"}', {}, "/srv/docker", "Set data-root"),
    "the one that it has": (
        '{"data-root": "/srv/docker"}', {"data-root": "/srv/docker/"}, "/srv/docker", "",
    ),
    "other users": (
        "{}", {"userns-remap": "default"}, DOCKER, "Set userns-remap to null",
    ),
    "other users, as before": (
        '{"userns-remap": "default"}', {"userns-remap": "default"}, f"{DOCKER}/165536.165536", "",
    ),
    "in no swarm": ("{}", {"live-restore": True}, DOCKER, "live-restore is on"),
    "nftables": ("{}", {"firewall-backend": "nftables+x"}, DOCKER, "Set it to null or iptables"),
}  # fmt: skip


@pytest.mark.parametrize(("written", "wished", "root", "refusal"), PARTED.values(), ids=PARTED)
def test_a_setting_that_cuts_an_engine_off_from_its_data_or_swarm_is_rejected(
    written: str, wished: dict[str, Any], root: str, refusal: str
) -> None:
    member = machine("w1", "A", daemon_json=written)
    linked = root if written == "{}" and root == "/srv/docker" else None
    member["engine"].update(data_root=root, next_root=linked or wished.get("data-root", DOCKER))
    said = engine_refusals(wished, member, "w1")
    assert len(said) == bool(refusal), said
    assert refusal in "".join(said)


@pytest.mark.parametrize(
    ("version", "feature", "rejections"),
    [("29.10.0", True, 0), ("29.10.0", False, 1), ("29.5.0", True, 1)],
)
def test_nftables_needs_an_engine_with_the_feature(version, feature, rejections):
    facts = machine("w1")
    facts["engine"]["version"] = version
    wished = {"firewall-backend": "nftables", "features": {"swarm-nftables": feature}}
    assert len(engine_refusals(wished, facts, "w1")) == rejections


def test_an_empty_engine_accepts_any_data_root() -> None:
    assert engine_refusals({"data-root": "/srv/docker"}, machine("w1"), "w1") == []


def test_a_data_root_edit_that_the_engine_has_not_loaded_yet_is_rejected() -> None:
    """If someone edits data-root in daemon.json, the next restart separates the engine from its
    data."""
    member = machine("w1", "A", daemon_json='{"data-root": "/srv/docker"}')
    (said,) = engine_refusals({"data-root": "/srv/docker"}, member, "w1")
    assert f"Set data-root to {DOCKER} in docker_engine_config" in said


def test_a_stopped_engine_keeps_the_data_root_of_its_systemd_unit() -> None:
    """dockerd does not start if both its unit and daemon.json set data-root, so the check must not
    ask for it in daemon.json."""
    member = machine("w1", "A", engine="stopped", daemon_json="{}", volumes=["shop_data"])
    member["engine"]["data_root"] = "/srv/docker"
    assert engine_refusals({"debug": True}, member, "w1") == []
    assert engine_refusals({"data-root": "/mnt"}, member, "w1")
