"""The benchmark's checks over the facts of an invented node, and the table of several."""

import copy
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import audit, cis

STATUS = "Name:\tpython\nUid:\t10001\t10001\t10001\t10001\nCapEff:\t0000000000000000\n"
STATUS += "NoNewPrivs:\t1\nSeccomp:\t2\n"


def task_of(service: str) -> dict[str, str]:
    return {"com.docker.swarm.task.id": "abc", "com.docker.swarm.service.name": service}


def container(name: str = "shop_page.1.abc", **more: Any) -> dict[str, Any]:
    return {
        "Name": f"/{name}",
        "Config": {
            "User": "10001",
            "Image": "r:5443/shop/page:1.0@sha256:0",
            "Labels": task_of("shop_page"),
            "Env": ["REDIS_PASSWORD_FILE=/run/secrets/redis_password"],
        },
        "HostConfig": {
            "CapAdd": None,
            "Memory": 1,
            "NanoCpus": 1,
            "PidsLimit": 200,
            "ReadonlyRootfs": True,
            "NetworkMode": "default",
        },
        "State": {"Health": {"Status": "healthy"}},
        "Mounts": [{"Type": "volume", "Source": "/var/lib/docker/volumes/x"}],
        "AppArmorProfile": "docker-default",
        **cis.status_of(STATUS),
        **more,
    }


def facts(*containers: dict[str, Any]) -> dict[str, Any]:
    return {
        "info": {
            "SecurityOptions": ["name=seccomp,profile=builtin", "name=userns", "name=rootless"],
            "Driver": "overlay2",
            "LoggingDriver": "syslog",
            "LiveRestoreEnabled": True,
            "RegistryConfig": {"InsecureRegistryCIDRs": ["127.0.0.0/8", "::1/128"]},
        },
        "manager": True,
        "managers": 3,
        "spec": {
            "CAConfig": {"NodeCertExpiry": 90 * 86400 * 10**9},
            "EncryptionConfig": {"AutoLockManagers": True},
        },
        "daemon_json": {
            "no-new-privileges": True,
            "icc": False,
            "userland-proxy": False,
            "authorization-plugins": ["opa"],
        },
        "files": {"/etc/docker": {"owner": "root:root", "mode": 0o755}},
        "docker_users": [],
        "engine_ports": [],
        "containers": list(containers) or [container()],
        "networks": [{"Name": "shop_net", "Driver": "overlay", "Options": {"encrypted": ""}}],
        "mesh_ports": [],
    }


def problems(of: dict[str, Any]) -> dict[str, list[str]]:
    """What fails, by number; only those that say something."""
    return {row["number"]: row["problems"] for row in cis.evaluate(of) if row["problems"]}


ALWAYS = {"4.5": ["tags are not signed"], "5.15": ["shop_page"]}


def test_check_numbers_are_unique_and_exceptions_refer_to_checks() -> None:
    numbers = [check.number for check in cis.CHECKS]
    assert len(set(numbers)) == len(numbers)
    assert set(audit.EXCEPTIONS) <= set(numbers)


def test_a_hardened_node_has_only_the_unavoidable_problems() -> None:
    assert problems(facts()) == ALWAYS


def change(path: str, value: Any) -> dict[str, Any]:
    """The good node's facts with a value changed; the path has slashes, a number is an index."""
    changed = copy.deepcopy(facts())
    at: Any = changed
    *way, last = path.split("/")
    for step in way:
        at = at[int(step) if isinstance(at, list) else step]
    at[last] = value
    return changed


C = "containers/0"
BAD: dict[str, tuple[str, Any, str, str]] = {
    "docker group": ("docker_users", ["ops"], "1.1.2", "ops is in the group docker"),
    "rootful": ("info/SecurityOptions", ["name=userns"], "2.1", "it runs as root"),
    "icc": ("daemon_json/icc", True, "2.2", "icc is on"),
    "log level": ("daemon_json/log-level", "debug", "2.3", "it is another"),
    "iptables": ("daemon_json/iptables", False, "2.4", "it may not"),
    "insecure": (
        "info/RegistryConfig",
        {"InsecureRegistryCIDRs": ["10.0.0.0/8"]},
        "2.5",
        "10.0.0.0/8 is reached without TLS",
    ),
    "insecure by name": (
        "info/RegistryConfig",
        {"IndexConfigs": {"mirror:5000": {"Secure": False}}},
        "2.5",
        "mirror:5000 is reached without TLS",
    ),
    "tcp": ("engine_ports", [2375], "2.7", "dockerd listens on 2375/tcp"),
    "privileges": ("daemon_json/no-new-privileges", False, "2.14", "no-new-privileges is off"),
    "owner": (
        "files",
        {"/etc/docker/daemon.json": {"owner": "ops:ops", "mode": 0o600}},
        "3.17-3.18",
        "/etc/docker/daemon.json belongs to ops:ops",
    ),
    "mode": (
        "files",
        {"/etc/docker/certs.d/r:5443/ca.crt": {"owner": "root:root", "mode": 0o644}},
        "3.7-3.8",
        "/etc/docker/certs.d/r:5443/ca.crt has the mode 644",
    ),
    "root": (C, container(Config={"User": ""}, effective_uid=0), "4.1", "shop_page"),
    "no health": (f"{C}/State", {}, "4.6, 5.27", "shop_page: has no health check"),
    "unconfined": (f"{C}/AppArmorProfile", "unconfined", "5.2", "shop_page"),
    "capabilities": (f"{C}/effective_capabilities", 1, "5.4", "keeps capabilities"),
    "more capabilities": (f"{C}/HostConfig/CapAdd", ["NET_ADMIN"], "5.4", "NET_ADMIN"),
    "privileged": (f"{C}/HostConfig/Privileged", True, "5.5", "shop_page"),
    "host folder": (
        f"{C}/Mounts",
        [{"Type": "bind", "Source": "/etc/ssl"}],
        "5.6",
        "shop_page: /etc/ssl",
    ),
    "the whole host": (f"{C}/Mounts", [{"Type": "bind", "Source": "/"}], "5.6", ": /"),
    "low port": (
        f"{C}/NetworkSettings",
        {"Ports": {"80/tcp": [{"HostPort": "80"}]}},
        "5.8",
        "80",
    ),
    "host network": (f"{C}/HostConfig/NetworkMode", "host", "5.10", "shared"),
    "memory": (f"{C}/HostConfig/Memory", 0, "5.11", "shop_page"),
    "cpu": (f"{C}/HostConfig/NanoCpus", 0, "5.12", "shop_page"),
    "writable": (f"{C}/HostConfig/ReadonlyRootfs", False, "5.13", "shop_page"),
    "seccomp": (f"{C}/seccomp", False, "5.22", "shop_page"),
    "new privileges": (f"{C}/no_new_privileges", False, "5.26", "may gain"),
    "latest": (f"{C}/Config/Image", "shop/page", "5.28", "is not pinned"),
    "processes": (f"{C}/HostConfig/PidsLimit", None, "5.29", "shop_page"),
    "socket": (
        f"{C}/Mounts",
        [{"Type": "bind", "Source": "/run/docker.sock"}],
        "5.32",
        "docker.sock",
    ),
    "managers": ("managers", 2, "7.1", "2"),
    "plain": (
        "networks",
        [{"Name": "n", "Driver": "overlay", "Options": {}}],
        "7.3",
        "n is not encrypted",
    ),
    "secret": (f"{C}/Config/Env", ["DB_PASSWORD=hunter2"], "7.4", "value in DB_PASSWORD"),
    "autolock": ("spec/EncryptionConfig", {}, "7.5", "autolock is off"),
}


@pytest.mark.parametrize(("path", "value", "number", "said"), BAD.values(), ids=BAD)
def test_each_misconfiguration_is_reported_under_its_check_number(
    path: str, value: Any, number: str, said: str
) -> None:
    found = problems(facts(value) if path == C else change(path, value))
    assert said in "; ".join(found[number])
    assert "hunter2" not in str(found), "a value is never shown"


def test_manager_checks_do_not_apply_to_a_worker() -> None:
    rows = {row["number"]: row["problems"] for row in cis.evaluate(facts() | {"manager": False})}
    assert rows["7.1"] is None
    assert rows["2.5"] == []


def table(**nodes: dict[str, Any]) -> dict[str, dict[str, Any]]:
    found = audit.table({**{name: cis.evaluate(of) for name, of in nodes.items()}, "gone": None})
    assert found["nodes"] == list(nodes)
    return {row["number"]: row for row in found["rows"]}


RESULTS: dict[str, tuple[dict[str, Any], str, str, str]] = {
    "good": (facts(), "2.5", "pass", ""),
    "meant": (change("info/LiveRestoreEnabled", False), "2.15", "exception", "exclude each other"),
    "the registry as root": (
        facts(container("registry.1.x", Config={"Labels": task_of("registry")},
                        effective_uid=0)),
        "4.1", "exception", "owns its volume",
    ),
    "another as root": (
        facts(container("shop_page.1.x", Config={"Labels": task_of("shop_page")},
                        effective_uid=0)),
        "4.1", "fail", "",
    ),
    "nothing to look at": (facts() | {"containers": []}, "4.1", "not here", ""),
    "not meant": (change("engine_ports", [2375]), "2.7", "fail", ""),
}  # fmt: skip


@pytest.mark.parametrize(("of", "number", "result", "reason"), RESULTS.values(), ids=RESULTS)
def test_a_check_passes_fails_is_excused_or_does_not_apply(
    of: dict[str, Any], number: str, result: str, reason: str
) -> None:
    row = table(m1=of)[number]
    assert row["result"] == result
    assert reason in row["reason"]
    assert bool(row["reason"]) == (result == "exception")


def test_a_problem_names_its_node_unless_all_nodes_have_it() -> None:
    rows = table(m1=facts(), w1=change("engine_ports", [2375]))
    assert rows["2.7"]["problems"] == ["w1: dockerd listens on 2375/tcp"]
    assert rows["4.5"]["problems"] == ["tags are not signed"]


def test_a_problem_is_reported_once_for_all_tasks_of_a_service() -> None:
    two = facts(container(), container("shop_page.2.def"))
    assert problems(two) == ALWAYS


def test_an_inventory_exception_needs_a_matching_pattern_and_a_reason() -> None:
    checks = {"m1": cis.evaluate(change("engine_ports", [2375]))}
    own = {"2.7": {"problems": ".*2375/tcp", "reason": "a laboratory"}}
    found = audit.table(checks, own)
    assert found["failed"] == []
    other = {"2.7": {"problems": ".*2376/tcp", "reason": "a laboratory"}}
    assert audit.table(checks, other)["failed"]
    for wrong in ({"2.77": {"reason": "x"}}, {"2.7": {"problems": ".*"}}):
        with pytest.raises(ValueError, match="is of no check here, or has no reason"):
            audit.table(checks, wrong)


# What `audit.yml` said of the edge and the registry of a cluster with one manager.
SEEN = {
    "4.1": ["edge_files: runs as root", "edge_socket: runs as root", "registry: runs as root"],
    "4.6, 5.27": [
        *("edge_files: has no health check", "edge_pages: has no health check"),
        *("edge_socket: has no health check", "registry: has no health check"),
    ],
    "5.4": ["edge_files: has more than the default: CAP_CHOWN"],
    "5.8": ["edge_proxy: 80, 80, 443, 443"],
    "5.29": ["edge_files", "edge_proxy", "edge_pages", "edge_socket", "registry"],
    "5.32": ["edge_socket: /var/run/docker.sock"],
    "7.3": ["ingress is not encrypted", "edge_default is not encrypted"],
}


def test_the_edge_passes_the_audit_without_hiding_other_failures() -> None:
    """A fresh cluster with the edge passes, and a failed check lists only unexcused problems."""
    checks = [{"number": check.number, "title": "", "problems": []} for check in cis.CHECKS]
    seen = [{**row, "problems": SEEN.get(str(row["number"]), [])} for row in checks]
    assert audit.table({"m1": seen})["failed"] == []
    seen = [
        {**row, "problems": [*row["problems"], "shop_page: x"] if row["problems"] else []}
        for row in seen
    ]
    failed = audit.table({"m1": seen})["failed"]
    assert [line.partition(": ")[2] for line in failed] == ["shop_page: x"] * len(SEEN)


def test_the_table_is_markdown() -> None:
    lines = audit.markdown(table(m1=facts()).values()).splitlines()
    assert len(lines) == len(cis.CHECKS) + 2
    assert {line.count("|") for line in lines} == {6}


@pytest.mark.parametrize("text", [None, "", "{", "[]"])
def test_unreadable_daemon_settings_count_as_empty(text: str | None) -> None:
    assert cis.settings_of(text) == {}


@pytest.mark.parametrize(
    ("service", "number", "text", "failed"),
    [
        ("shop_page", "5.6", "/, /sys -- it measures the node", {"5.13"}),
        ("shop_page", "5.13", "it writes a cache", {"5.6"}),
        ("shop_other", "5.6", "/, /sys -- it measures the node", {"5.6", "5.13"}),
        ("shop_page", "5.6", "/sys -- another mount has been added", {"5.6", "5.13"}),
        ("shop_page", "5.6", "it does not name the mounts", {"5.6", "5.13"}),
        ("shop_page", "5.6", "/, /sys --", {"5.6", "5.13"}),
        ("shop_page", "5.13", " ", {"5.6", "5.13"}),
    ],
)
def test_a_label_excuses_one_problem_of_its_own_service(service, number, text, failed) -> None:
    task = container(Mounts=[{"Type": "bind", "Source": path} for path in ("/sys", "/")])
    task["HostConfig"]["ReadonlyRootfs"] = False
    task["Config"]["Labels"][f"{cis.LABEL}5.13"] = "an image cannot excuse itself"
    manager = facts() | {
        "services": [{"Spec": {"Name": service, "Labels": {cis.LABEL + number: text}}}]
    }
    rows = table(m1=manager, w1=facts(task))
    assert {key for key, row in rows.items() if row["result"] == "fail"} == failed
    assert rows[number]["reason"] == ("" if number in failed else text.rpartition("-- ")[2])
