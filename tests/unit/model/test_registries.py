"""The inventory's logins at registries, and how long their passwords hold."""

import base64
import json
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import registries

OWN = "registry.swarm.internal:5443"
NOW = 1_800_000_000.0


def login(address: str, **more: Any) -> dict[str, Any]:
    return {"address": address, "username": "deploy", "password": "hidden", **more}


HOSTS = {
    "a host": ("ghcr.io", "ghcr.io"),
    "as GitLab's page shows it": ("registry.gitlab.com/group/shop", "registry.gitlab.com"),
    "with a port and a scheme": ("https://registry.example:5050/", "registry.example:5050"),
    "an IPv6 address": ("[2001:db8::1]:5000", "[2001:db8::1]:5000"),
    "Docker Hub": ("docker.io", "docker.io"),
    "Docker Hub, as docker_login has it": ("https://index.docker.io/v1/", "docker.io"),
}


@pytest.mark.parametrize(("address", "host"), HOSTS.values(), ids=HOSTS)
def test_a_login_address_is_normalised_to_its_registry_host(address: str, host: str) -> None:
    assert registries.read_logins([login(address)]) == ([login(host)], [])


# What the inventory has, and what the line that refuses it names.
REFUSED: dict[str, tuple[Any, str]] = {
    "a dictionary": ({"ghcr.io": {}}, "registries: it is not a list."),
    "a name": (["ghcr.io"], "registries, entry 1: it is not a dictionary."),
    "docker_login's word": ([login("ghcr.io", registry_url="x")], "nothing reads registry_url."),
    "no password": ([login("ghcr.io", password=None)], "entry 1: password has no value."),
    "a number": ([login("ghcr.io", password=1234)], "entry 1: password is not text."),
    "no address": ([login("my registry")], "my registry names no registry."),
    "the cluster's own": ([login(OWN)], f"registries, {OWN}: this is the cluster's own registry."),
    "two for one host": (
        [login("ghcr.io/a"), login("ghcr.io/b")],
        "registries, ghcr.io: it has two logins, and Docker keeps one for each host",
    ),
}


@pytest.mark.parametrize(("given", "words"), REFUSED.values(), ids=REFUSED)
def test_an_invalid_login_is_rejected_without_showing_its_password(given: Any, words: str) -> None:
    _logins, (finding,) = registries.read_logins(given, own=OWN)
    assert words in str(finding)
    assert "hidden" not in str(finding)


def test_the_order_of_logins_does_not_affect_the_result() -> None:
    one, two = login("a.example"), login("b.example")
    assert registries.read_logins([two, one]) == registries.read_logins([one, two])


def encoded(said: dict[str, Any]) -> str:
    return base64.urlsafe_b64encode(json.dumps(said).encode()).decode().rstrip("=")


def jwt(**said: Any) -> str:
    return f"{encoded({'alg': 'RS256'})}.{encoded(said)}.c2lnbmF0dXJl"


# password, user, the beginning of why it does not last.
PASSWORDS = {
    "a password": ("correct horse.battery.staple", "deploy", ""),
    "a deploy token of GitLab": ("gldt-x5YzbLkVn3mS8Q9rTw2d", "gitlab+deploy-token-1", ""),
    "a personal token of GitHub": ("ghp_0123456789abcdef", "me", ""),
    "a JWT forever": (jwt(sub="deploy"), "deploy", ""),
    "a JWT of a year": (jwt(exp=NOW + 365 * 86400), "deploy", ""),
    "a JWT of three hours": (
        jwt(exp=NOW + 3 * 3600),
        "deploy",
        "its password ends on 2027-01-15 11:00 UTC",
    ),
    "a JWT that has ended": (jwt(exp=NOW - 60), "deploy", "its password ended on 2027-01-15 07:59"),
    "Amazon's, of twelve hours": (
        encoded({"payload": "x", "type": "DATA_KEY", "expiration": int(NOW) + 12 * 3600}),
        "AWS",
        "its password ends on 2027-01-15 20:00",
    ),
    "a job's of GitHub": ("ghs_0123456789abcdef", "me", "it is the token of a GitHub job"),
    "a job's of GitLab": ("0123456789", "gitlab-ci-token", "it is the token of a GitLab job"),
}


@pytest.mark.parametrize(("password", "user", "why"), PASSWORDS.values(), ids=PASSWORDS)
def test_a_short_lived_or_expired_registry_password_is_reported(
    password: str, user: str, why: str
) -> None:
    found = registries.ending(user, password, NOW)
    assert found.startswith(why)
    assert bool(found) == bool(why)
    refused = registries.check_lasting([login("ghcr.io", username=user, password=password)], NOW)
    assert len(refused) == bool(why)


NAMES = {
    "the cluster's own": (("reg.internal", None, ""), "reg.internal:5443/shop/web"),
    "an existing cluster keeps its port": (("a.example", 443, ""), "a.example:443/shop/web"),
    "GHCR": (("ghcr.io", None, "Acme"), "ghcr.io/acme/shop/web"),
    "GitLab": (("registry.gitlab.com", 443, "a/b/"), "registry.gitlab.com/a/b/shop/web"),
    "an own GitLab": (("git.example", 5050, "a/b"), "git.example:5050/a/b/shop/web"),
    "with the port in its host": (("git.example:5050", 443, "a"), "git.example:5050/a/shop/web"),
    "Docker Hub": (("index.docker.io", 443, "acme"), "docker.io/acme/shop-web"),
    "an image that has the namespace": (("docker.io", None, "shop"), "docker.io/shop/web"),
}


@pytest.mark.parametrize(("given", "expected"), NAMES.values(), ids=NAMES)
def test_a_built_image_is_named_by_the_rules_of_its_registry(given, expected):
    assert (
        registries.image_in(f"{registries.address_of(*given)}/{given[2]}", "shop/web") == expected
    )


HOSTED = {"registry_mode": "external", "registry_host": "ghcr.io", "registry_path": "Acme/shop"}
WRONG = {
    "needs a namespace": {"registry_path": ""},
    "is not a namespace": {"registry_path": "a b"},
    "external registry only": {"registry_mode": "managed"},
    "begins with the registry's host": {"registry_path": "ghcr.io/acme"},
    "no nested namespaces": {"registry_host": "docker.io"},
    "not loaded": {"images_mode": "load"},
    "only one of": {"registry_push_user": "ci"},
}


@pytest.mark.parametrize(("problem", "change"), WRONG.items(), ids=WRONG)
def test_invalid_settings_of_a_hosted_registry_are_rejected(problem, change):
    assert registries.check_own_registry(HOSTED) == []
    (finding,) = registries.check_own_registry({**HOSTED, **change})
    assert problem in finding.problem


def test_the_advice_for_an_expiring_ecr_token_is_to_use_another_registry():
    token = base64.b64encode(json.dumps({"expiration": NOW + 43200}).encode()).decode()
    ecr = login("1.dkr.ecr.eu-west-3.amazonaws.com", password=token)
    assert "another registry" in registries.check_lasting([ecr], NOW)[0].remedy
