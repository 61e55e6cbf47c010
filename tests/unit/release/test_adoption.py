"""What differs between a stack file and what runs, and what is taken over."""

import copy
import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.release import adoption, spec_diff

RECORDED = Path(__file__).parents[1] / "recorded"
RUNNING: dict[str, Any] = {
    one["Spec"]["Name"].removeprefix("monsterstack_"): one["Spec"]
    for one in json.loads((RECORDED / "releases.json").read_text())["services"]
}
WRITTEN: dict[str, Any] = json.loads((RECORDED / "deployed.json").read_text())
NETWORKS = {"tmuvoc9mqlds9mzyrryfjmrc9": "monsterstack_monster_network"}
CONTAINER = ("TaskTemplate", "ContainerSpec")


def test_defaults_that_the_engine_fills_into_a_section_are_no_difference() -> None:
    pace, filled = {"Monitor": 10**9}, {"FailureAction": "pause", "Order": "stop-first"}
    written = {"UpdateConfig": pace, "RollbackConfig": pace, "TaskTemplate": {"RestartPolicy": {}}}
    running = {"UpdateConfig": pace | filled, "RollbackConfig": pace | filled}
    running["TaskTemplate"] = {"RestartPolicy": {"Condition": "any"}}
    assert spec_diff.differences(written, running, {}) == []
    running["UpdateConfig"]["Order"] = "start-first"
    assert len(spec_diff.differences(written, running, {})) == 1


@pytest.mark.parametrize("service", ["frontend", "imagebackend", "redis"])
def test_a_service_that_matches_its_stack_file_has_no_differences(service: str) -> None:
    assert spec_diff.differences(WRITTEN[service], RUNNING[service], NETWORKS) == []


# Each row: where a service that runs has something else, what it is, what people read.
CHANGED: dict[str, tuple[tuple[str, ...], Any, list[str]]] = {
    "forced": (("TaskTemplate", "ForceUpdate"), 3, []),
    "scaled": (("Mode", "Replicated", "Replicas"), 9, []),
    "with the image's platforms": (
        ("TaskTemplate", "Placement", "Platforms"),
        [{"Architecture": "amd64", "OS": "linux"}],
        [],
    ),
    "another deploy's image label": (("Labels", "com.docker.stack.image"), "web:1", []),
    "environment": (
        (*CONTAINER, "Env"),
        ["DRAIN_SECONDS=20", "TOKEN=geheim"],
        [
            "environment DRAIN_SECONDS: not the same in the file and in the cluster",
            "environment TOKEN: only in the cluster",
        ],
    ),
    "a label": (("Labels", "a/b"), "geheim", ["deploy.labels a/b: only in the cluster"]),
    "a command": ((*CONTAINER, "Args"), ["--pass", "x"], ["command: only in the cluster"]),
    "a limit": (
        ("TaskTemplate", "Resources", "Limits", "MemoryBytes"),
        256 * 2**20,
        ["deploy.resources.limits.memory: 128M in the file, 256M in the cluster"],
    ),
    "a constraint": (
        ("TaskTemplate", "Placement", "Constraints"),
        ["node.labels.ssd == true"],
        [
            "deploy.placement.constraints: node.role == worker in the file, "
            "node.labels.ssd == true in the cluster"
        ],
    ),
    "a port": (
        ("EndpointSpec", "Ports"),
        [{"Protocol": "tcp", "TargetPort": 80, "PublishedPort": 8080, "PublishMode": "ingress"}],
        ["ports 8080:80/tcp: only in the cluster"],
    ),
    "a mount": (
        (*CONTAINER, "Mounts"),
        [{"Type": "bind", "Source": "/srv", "Target": "/data"}],
        ["volumes /data: only in the cluster"],
    ),
    "a pace": (
        ("UpdateConfig", "Delay"),
        0,
        ["deploy.update_config.delay: only in the file (3s)"],
    ),
    "a health check": (
        (*CONTAINER, "Healthcheck", "Test"),
        ["NONE"],
        ["healthcheck.test: not the same in the file and in the cluster"],
    ),
    "a mode": (
        ("Mode",),
        {"Global": {}},
        ["deploy.mode: replicated in the file, global in the cluster"],
    ),
    "an image": (
        (*CONTAINER, "Image"),
        "web:2",
        [f"image: {WRITTEN['imagebackend']['TaskTemplate']['ContainerSpec']['Image']} in the file, "
         "web:2 in the cluster"],
    ),
    "what no key is known for": (
        (*CONTAINER, "OomScoreAdj"),
        5,
        ["oom_score_adj: only in the cluster (5)"],
    ),
}  # fmt: skip


@pytest.mark.parametrize(("path", "value", "lines"), CHANGED.values(), ids=CHANGED)
def test_differences_are_reported_with_the_keys_of_the_stack_file(
    path: tuple[str, ...], value: Any, lines: list[str]
) -> None:
    spec = copy.deepcopy(RUNNING["imagebackend"])
    place = spec
    for key in path[:-1]:
        place = place[key]
    place[path[-1]] = value
    assert spec_diff.differences(WRITTEN["imagebackend"], spec, NETWORKS) == lines


DOCUMENT: dict[str, Any] = {
    "services": {
        "web": {
            "image": "nginx:1.27",
            "secrets": ["token", {"source": "key", "target": "tls.key"}],
            "configs": [{"source": "page", "target": "/srv/index.html"}],
        },
        "job": {"image": "docker.io/library/nginx:1.28", "secrets": ["token"]},
    },
    "secrets": {"token": {"file": "a"}, "key": {"file": "b"}, "lent": {"external": True}},
    "configs": {"page": {"file": "c"}},
}
MEANT = adoption.Meant(
    document=DOCUMENT,
    images={"web": "nginx:1.27", "job": "docker.io/library/nginx:1.28"},
    settings={"port": 80, "web": {"replicas": 2}, "job": {"replicas": 1}},
    names={
        "secrets": {"token": "shop_token_1", "key": "shop_key_1"},
        "configs": {"page": "shop_page_1"},
    },
    texts={"page": "hello"},
)


def spec(image: str, replicas: int, secrets: dict[str, str], configs: dict[str, str]) -> Any:
    def mounted(kind: str, names: dict[str, str]) -> list[dict[str, Any]]:
        return [{"File": {"Name": file}, f"{kind}Name": name} for file, name in names.items()]

    container = {
        "Image": image,
        "Secrets": mounted("Secret", secrets),
        "Configs": mounted("Config", configs),
    }
    return {
        "Mode": {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": {"ContainerSpec": container},
    }


SHOP = {
    "web": spec(
        "nginx:1.27@sha256:ab",
        4,
        {"token": "shop_token", "tls.key": "key_of_2024"},
        {"/srv/index.html": "shop_page"},
    ),
    "job": spec("nginx:1.28", 1, {"token": "shop_token"}, {}),
}


def test_adoption_takes_digests_replicas_and_names_from_running_services() -> None:
    taken = adoption.take(MEANT, SHOP, {"shop_page": "hello"})
    # The second was deployed while no registry gave a digest.
    assert taken.images == {"web": "nginx:1.27@sha256:ab", "job": "docker.io/library/nginx:1.28"}
    assert taken.scale == {"web": {"replicas": 4, "instead_of": 2}}
    assert adoption.adopted(MEANT, taken) == {
        "shop_token_1": "shop_token",
        "shop_key_1": "key_of_2024",
        "shop_page_1": "shop_page",
    }
    whole = adoption.as_it_runs(MEANT, taken)
    assert whole["services"]["web"]["deploy"] == {"replicas": 4}
    assert whole["secrets"]["key"] == {"external": True, "name": "key_of_2024"}
    assert whole["secrets"]["lent"] == {"external": True}


def test_a_config_with_another_content_is_not_taken_over() -> None:
    taken = adoption.take(MEANT, SHOP, {"shop_page": "hello, you"})
    assert "shop_page_1" not in adoption.adopted(MEANT, taken)
    found = adoption.compare(MEANT, taken, SHOP, SHOP, {})
    assert found == {
        "web": ["configs page: another content in the file than in the cluster (shop_page)"]
    }


def test_services_only_in_the_file_or_only_in_the_cluster_are_reported() -> None:
    taken = adoption.take(MEANT, SHOP, {"shop_page": "hello"})
    file, cluster = {"web": SHOP["web"]}, {"job": SHOP["job"]}
    found = adoption.compare(MEANT, taken, file, cluster, {})
    assert found == {"job": ["only in the cluster"], "web": ["only in the file"]}
