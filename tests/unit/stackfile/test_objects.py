"""Names of secrets and configs, and which of them are obsolete."""

import hashlib
import hmac
from typing import Any

import pytest
from ansible.errors import AnsibleFilterError

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import objects
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.secret_values import (
    secret_names,
)


def test_the_name_is_the_keyed_hash_of_name_and_value() -> None:
    code = hmac.new(b"key", b"db\0s3cret", hashlib.sha256).hexdigest()[:12]
    assert objects.full_name("shop", "db", "key", "s3cret") == f"shop_db_{code}"


OTHER = {
    "value": ("shop", "db", "key", "other"),
    "key": ("shop", "db", "kez", "s3cret"),
    "short name": ("shop", "dc", "key", "s3cret"),
}


@pytest.mark.parametrize("other", OTHER.values(), ids=OTHER)
def test_the_hash_depends_on_the_value_the_key_and_the_short_name(
    other: tuple[str, str, str, str],
) -> None:
    first = objects.full_name("shop", "db", "key", "s3cret")
    assert objects.full_name(*other)[-12:] != first[-12:]


BAD = {
    "too long": ("s" * 60, "db", "value", "Swarm allows 64"),
    "strange letters": ("shop", "d b", "value", "'d b' cannot be a name"),
    "empty value": ("shop", "db", "", "db is empty"),
}


@pytest.mark.parametrize(("stack", "name", "value", "message"), BAD.values(), ids=BAD)
def test_an_invalid_name_or_an_empty_value_is_rejected(
    stack: str, name: str, value: str, message: str
) -> None:
    with pytest.raises(ValueError, match=message):
        objects.full_name(stack, name, "key", value)


def test_a_long_config_name_is_truncated_and_stays_unique() -> None:
    """Docker takes `long_` and 46 letters, and our hash would have made 73 of them."""
    names = [f"grafana_provisioning_dashboards_node_exporter_{end}" for end in ("full", "half")]
    full = [objects.full_name("long", name, "key", "{}", "config") for name in names]
    assert [len(one) for one in full] == [objects.NAME_LIMIT] * 2
    assert len(set(full)) == 2
    assert objects.full_name("shop", "a", "key", "{}", "config").startswith("shop_a_")
    with pytest.raises(ValueError, match="Swarm allows 64"):
        objects.full_name("long", names[0], "key", "{}")


def item(name: str, kind: str = "secret") -> dict[str, Any]:
    return {"ID": f"id-{name}", "Spec": {"Name": name, "Labels": objects.labels("s", kind, "x")}}


def service(**references: Any) -> dict[str, Any]:
    return {"Spec": {"TaskTemplate": {"ContainerSpec": references}}}


def test_used_kept_and_foreign_secrets_are_not_obsolete() -> None:
    services = [
        service(Secrets=[{"SecretName": "s_used"}]),
        service(Configs=[{"ConfigName": "s_conf"}]),
        service(),
    ]
    foreign = {"ID": "f", "Spec": {"Name": "s_foreign", "Labels": {}}}
    there = [item("s_used"), item("s_old"), item("s_kept"), item("s_release", "release"), foreign]
    used = objects.used_names(services, "secret")
    assert used == {"s_used"}
    assert objects.used_names(services, "config") == {"s_conf"}
    assert objects.obsolete(there, used, "secret", ["s_kept"]) == {"id-s_old": "s_old"}


GOING_BACK = {
    "updating": True,
    "paused": True,
    "rollback_started": True,
    "rollback_paused": True,
    "completed": False,
    "rollback_completed": False,
    None: False,
}


@pytest.mark.parametrize(("state", "needed"), GOING_BACK.items(), ids=map(str, GOING_BACK))
def test_a_previous_secret_counts_as_used_until_the_update_ends(
    state: str | None, needed: bool
) -> None:
    updated = {
        **service(Secrets=[{"SecretName": "s_new"}]),
        "PreviousSpec": service(Secrets=[{"SecretName": "s_old"}])["Spec"],
        "UpdateStatus": {"State": state},
    }
    assert ("s_old" in objects.used_names([updated], "secret")) is needed


def test_full_names_and_the_filter_agree_with_full_name() -> None:
    values = {"db": "s3cret", "pin": 1234}
    assert objects.full_names("shop", values, "key") == {
        "db": objects.full_name("shop", "db", "key", "s3cret"),
        "pin": objects.full_name("shop", "pin", "key", "1234"),
    }
    assert secret_names(values, "shop", "key") == objects.full_names("shop", values, "key")


def test_the_filter_error_names_the_stack_and_the_secret() -> None:
    with pytest.raises(AnsibleFilterError, match="secrets of the stack shop: db is empty"):
        secret_names({"db": ""}, "shop", "key")


SHORT: dict[str, tuple[str, str | None]] = {
    "ours": ("shop_db_password_0123456789ab", "db_password"),
    "another stack's": ("shopping_pin_0123456789ab", None),
    "made by hand": ("shop_pin", None),
    "an older hash": ("shop_pin_0123", None),
}


@pytest.mark.parametrize(("full", "short"), SHORT.values(), ids=SHORT)
def test_short_name_is_returned_only_for_the_stacks_own_hashed_names(
    full: str, short: str | None
) -> None:
    assert objects.short_name("shop", full) == short
