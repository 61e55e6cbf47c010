"""What the registry needs on a host: one settled cluster, and what each change of it asks for."""

import copy
import hashlib
import json
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.registry import plan as registry
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import objects

HOST, PORT = "registry.swarm.internal", 5443
KEY = "0123456789abcdef" * 4
SECRETS = {"certificate": "CERTIFICATE\n", "key": "KEY\n", "htpasswd": "swarm:hash\n"}
LOGIN = [f"{HOST}:{PORT}", "swarm", "not-a-real-one"]
DEFINITION = ["text", "registry:2", PORT]
NOTE = "note"  # a file of the managers
NAMES = objects.full_names("registry", SECRETS, KEY)
OLD = "registry_key_ba9876543210"


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def noted(*waits: str) -> str:
    """The name of the secret that notes the login, by the formula of the role's vars/main.yml."""
    return objects.full_name("registry", "login", KEY, digest(json.dumps([*LOGIN, *waits])))


def service(**more: Any) -> dict[str, Any]:
    of = {"image": f"{HOST}:{PORT}/web:1", "mode": "replicated", "secrets": [], "under_way": False}
    return {**of, **more}


def given(changes: dict[str, Any] | None = None) -> dict[str, Any]:
    """The one manager of a settled cluster; `changes` by path, such as `seen.secrets`."""
    own = service(image="registry:2", secrets=list(NAMES.values()), spec_sha256="spec")
    made_of = digest(json.dumps([*DEFINITION, NAMES]))
    inputs: dict[str, Any] = {
        "mode": "managed",
        "dry": False,
        "seen": {
            "swarm": {"control_available": True},
            "tags": ["registry:2"],
            "secrets": [*NAMES.values(), noted(), "shop_pin_0123456789ab"],
            "stacks": {
                "registry": {"services": {"registry": own}},
                "shop": {"services": {"web": service()}},
            },
            "hosts": {HOST: "192.0.2.11"},
            "hosts_templates": {"/etc/cloud/hosts.tmpl": {HOST: "192.0.2.11"}},
            "files": {
                f"/etc/docker/certs.d/{HOST}:{PORT}/ca.crt": digest("CA\n"),
                NOTE: digest(f"{made_of} spec\n"),
            },
        },
        "manages": True,
        "holds": True,
        "name": HOST,
        "port": PORT,
        "node_address": "192.0.2.11",
        "ca": "CA",
        "ca_here": True,
        "key_here": True,
        "certificate_here": True,
        "certificate_given": False,
        "certificate_info": {"subject_alt_name": [f"DNS:{HOST}"], "not_after": "20280101000000Z"},
        "renew_when": "20270101000000Z",
        "archive": "",
        "image": "docker.io/library/registry:2",
        "note": NOTE,
        "definition": DEFINITION,
        "secrets": SECRETS,
        "login": LOGIN,
        "logged_in": LOGIN[:1],
        "secret_key": KEY,
    }
    inputs = copy.deepcopy(inputs)
    for path, value in (changes or {}).items():
        *parents, last = path.split("/")
        place = inputs
        for name in parents:
            place = place[name]
        place[last] = value
    return inputs


WEB = "seen/stacks/shop/services/web"
EXTERNAL = {"mode": "external", "seen/stacks/registry/services": {}}
KNOWN = [*NAMES.values(), noted()]
# Each row: what is different, what this host needs, whether the cluster changes, a new certificate.
ROWS: dict[str, tuple[dict[str, Any], list[str], bool, bool]] = {
    "nothing": ({}, [], False, False),
    "nothing, dry": ({"dry": True}, [], False, False),
    "another address": ({"node_address": "192.0.2.12"}, ["trust"], False, False),
    "what cloud-init writes": ({"seen/hosts_templates": {"/x": {}}}, ["trust"], False, False),
    "another CA": ({"ca": "NEW"}, ["trust"], False, False),
    "an archive, loaded before": ({"archive": "/x.tar"}, [], False, False),
    "an archive of another image": (
        {"archive": "/x.tar", "image": "registry:3", "definition": ["text", "registry:3", PORT]},
        ["image", "service"],
        True,
        False,
    ),
    # The registry can move to this manager, which then needs its image.
    "an archive that this manager lost": (
        {"archive": "/x.tar", "seen/tags": []},
        ["image"],
        False,
        False,
    ),
    "another image": ({"definition": ["text", "registry:3", PORT]}, ["service"], True, False),
    "a service changed by hand": (
        {"seen/stacks/registry/services/registry/spec_sha256": "other"},
        ["service"],
        True,
        False,
    ),
    "another password": (
        {"secrets/htpasswd": "swarm:other\n", "login": [*LOGIN[:2], "other"]},
        ["service", "login", "clean"],
        True,
        False,
    ),
    "no certificate": ({"certificate_here": False}, ["service", "clean"], True, True),
    "no CA": ({"ca_here": False}, ["trust"], True, True),
    "a certificate near its end": ({"renew_when": "20290101000000Z"}, [], True, True),
    "a given one near its end": (
        {"renew_when": "20290101000000Z", "certificate_given": True},
        [],
        False,
        False,
    ),
    "for another name": (
        {"certificate_info": {"subject_alt_name": None, "not_after": "20280101000000Z"}},
        [],
        True,
        True,
    ),
    "the same, dry": (
        {"dry": True, "certificate_info": {"subject_alt_name": [], "not_after": "2028"}},
        [],
        True,
        True,
    ),
    "an old secret": ({"seen/secrets": [*KNOWN, OLD]}, ["clean"], True, False),
    "an old secret that is mounted": (
        {"seen/secrets": [*KNOWN, OLD], f"{WEB}/secrets": [OLD]},
        [],
        False,
        False,
    ),
    "an old secret while the registry may go back": (
        {
            "seen/secrets": [*KNOWN, OLD],
            "seen/stacks/registry/services/registry/under_way": True,
        },
        [],
        False,
        False,
    ),
    "a login that one cannot have yet": (
        {"seen/secrets": [*NAMES.values()], f"{WEB}/under_way": True},
        ["login"],
        True,
        False,
    ),
    "another one's that one cannot have yet": (
        {
            "logged_in": [*LOGIN[:1], "ghcr.io"],
            "seen/secrets": [*NAMES.values(), noted("web")],
            f"{WEB}/image": "ghcr.io/shop/web:1",
            f"{WEB}/under_way": True,
        },
        [],
        False,
        False,
    ),
    "noted as that": (
        {"seen/secrets": [*NAMES.values(), noted("web")], f"{WEB}/under_way": True},
        [],
        False,
        False,
    ),
    "a job has no login to wait for": (
        {
            "seen/secrets": [*NAMES.values(), noted("web")],
            f"{WEB}/under_way": True,
            f"{WEB}/mode": "replicated-job",
        },
        ["login", "clean"],
        True,
        False,
    ),
    "an external one": (
        {**EXTERNAL, "seen/secrets": [noted()], "node_address": "192.0.2.12"},
        [],
        False,
        False,
    ),
    "an external one, another login": (
        {**EXTERNAL, "seen/secrets": []},
        ["login"],
        True,
        False,
    ),
    "another manager": ({"manages": False, "seen/secrets": []}, [], False, False),
    "another manager that has no note": (
        {"manages": False, f"seen/files/{NOTE}": None},
        ["service"],
        False,
        False,
    ),
    "no cluster yet, dry": (
        {
            "dry": True,
            "ca_here": False,
            "certificate_here": False,
            "seen/swarm/control_available": False,
            "seen/secrets": [],
        },
        ["trust"],
        True,
        True,
    ),
}


@pytest.mark.parametrize(("changes", "parts", "changing", "certificate"), ROWS.values(), ids=ROWS)
def test_the_plan_lists_only_the_steps_that_a_host_needs(
    changes: dict[str, Any], parts: list[str], changing: bool, certificate: bool
) -> None:
    plan = registry.make_plan(given(changes))
    assert (plan.parts, plan.changes, plan.certificate) == (parts, changing, certificate)


def test_the_plan_lists_the_secrets_to_create_and_to_keep() -> None:
    seen = {"seen/secrets": [NAMES["key"], OLD], f"{WEB}/under_way": True}
    plan = registry.make_plan(given(seen))
    assert plan.secret_names == NAMES
    assert plan.missing == [NAMES["certificate"], NAMES["htpasswd"]]
    assert plan.waits == ["web"]
    assert set(plan.keep) == {*NAMES.values(), noted("web")}


class Rendered(dict[str, Any]):
    """Notes what is asked for, as Ansible renders it then."""

    def __init__(self, *given: Any) -> None:
        super().__init__(*given)
        self.asked: set[str] = set()

    def __getitem__(self, name: str) -> Any:
        self.asked.add(name)
        return super().__getitem__(name)


def test_planning_for_a_worker_evaluates_no_secret() -> None:
    inputs = Rendered(given({"manages": False, "holds": False, "seen/secrets": []}))
    assert registry.make_plan(inputs).parts == []
    assert not inputs.asked & {"secrets", "login", "secret_key", "certificate_info"}


def test_the_plan_contains_no_secret_value() -> None:
    text = str(registry.make_plan(given({"seen/secrets": []})))
    for value in (*SECRETS.values(), *LOGIN[2:], KEY, digest(json.dumps(LOGIN))):
        assert value.strip() not in text
