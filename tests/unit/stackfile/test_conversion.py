"""Stack files as people have them, and what Docker's client gets of them."""

import json
import shutil
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
)
from tests.unit.playing import needs_client

FILES = {
    "web.env": "A=1\nB=2\nC",
    "other.env": "B=3",
    "app.conf": "listen 80",
    "wrong.env": "A 1",
}


def content(path: str) -> str:
    if path not in FILES:
        raise FileNotFoundError(2, "No such file or directory", path)
    return FILES[path]


def read(
    *documents: Mapping[str, Any] | str,
    values: Mapping[str, str] | None = None,
    profiles: tuple[str, ...] = (),
) -> conversion.StackFile:
    """The stack of these files, called 0.yml, 1.yml …; their folder has FILES."""
    texts = {
        f"{number}.yml": one if isinstance(one, str) else json.dumps(one)
        for number, one in enumerate(documents)
    }
    return conversion.read(texts, values or {}, content, profiles)


def service(body: Mapping[str, Any]) -> dict[str, Any]:
    return {"services": {"web": {"image": "nginx", **body}}}


def become(*bodies: Mapping[str, Any], **more: Any) -> dict[str, Any]:
    """What services of the same name become, without the image."""
    result = read(*map(service, bodies), **more)
    assert [str(one) for one in result.findings] == []
    body = dict(result.document["services"]["web"])
    assert body.pop("image") == "nginx"
    return body


def config(folder: Path, *documents: Mapping[str, Any]) -> dict[str, Any]:
    """What Docker's client makes of files; it needs no engine."""
    yaml = pytest.importorskip("yaml")
    arguments = []
    for number, document in enumerate(documents):
        (folder / f"{number}.yml").write_text(json.dumps(document))
        arguments += ["-c", f"{number}.yml"]
    done = subprocess.run(
        [str(shutil.which("docker")), "stack", "config", *arguments],
        cwd=folder,
        env={},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return dict(yaml.safe_load(done.stdout)["services"])


# Keys of Docker Compose for which a stack file has another place, or none.
TRANSLATED: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "scale": ({"scale": 3}, {"deploy": {"replicas": 3}}),
    "scale beside replicas": (
        {"scale": 3, "deploy": {"replicas": 2, "mode": "replicated"}},
        {"deploy": {"replicas": 2, "mode": "replicated"}},
    ),
    "limits": (
        {"cpus": 0.5, "mem_limit": "64M", "pids_limit": 100},
        {"deploy": {"resources": {"limits": {"cpus": "0.5", "memory": "64M", "pids": 100}}}},
    ),
    "a reservation": (
        {"mem_reservation": "32M"},
        {"deploy": {"resources": {"reservations": {"memory": "32M"}}}},
    ),
    "depends_on with conditions": (
        {"depends_on": {"db": {"condition": "service_healthy", "required": False}}},
        {"depends_on": ["db"]},
    ),
    "a port with a name": (
        {"ports": [{"target": 80, "published": "8080", "name": "web", "app_protocol": "http"}]},
        {"ports": [{"target": 80, "published": 8080}]},
    ),
    "of no use in a swarm": ({"pull_policy": "always", "develop": {"watch": []}}, {}),
    "for people": ({"x-owner": "me"}, {}),
    # Numbers and truths that are texts, as variables give them.
    "texts": (
        {
            "read_only": "yes",
            "init": "False",
            "secrets": [{"source": "key", "mode": "0440"}],
            "deploy": {"replicas": "2", "update_config": {"max_failure_ratio": "0.5"}},
            "healthcheck": {"test": "true", "retries": "3"},
            "ulimits": {"nproc": "9", "nofile": {"soft": "1", "hard": "2"}},
        },
        {
            "read_only": True,
            "init": False,
            "secrets": [{"source": "key", "mode": 0o440}],
            "deploy": {"replicas": 2, "update_config": {"max_failure_ratio": 0.5}},
            "healthcheck": {"test": "true", "retries": 3},
            "ulimits": {"nproc": 9, "nofile": {"soft": 1, "hard": 2}},
        },
    ),
    "numbers": (
        {
            "user": 1000,
            "command": ["sleep", 5],
            "deploy": {"resources": {"limits": {"cpus": 0.5, "memory": 64000000}}},
        },
        {
            "user": "1000",
            "command": ["sleep", "5"],
            "deploy": {"resources": {"limits": {"cpus": "0.5", "memory": "64000000"}}},
        },
    ),
    "a template of Docker": (
        {"hostname": "{{.Node.Hostname}}"},
        {"hostname": "{{.Node.Hostname}}"},
    ),
}


@pytest.mark.parametrize(("given", "taken"), TRANSLATED.values(), ids=TRANSLATED)
def test_compose_keys_are_translated_to_their_stack_file_form(
    given: dict[str, Any], taken: dict[str, Any]
) -> None:
    assert become(given) == taken


@needs_client
def test_the_docker_client_accepts_the_translated_keys(tmp_path: Path) -> None:
    bodies = [{"image": "nginx", **taken} for _given, taken in TRANSLATED.values()]
    services = {f"s{number}": body for number, body in enumerate(bodies)}
    assert config(tmp_path, {"services": services}).keys() == services.keys()


def test_anchors_and_merges_are_resolved_and_extension_sections_dropped() -> None:
    text = """
        version: "3.8"
        name: shop
        x-all: &all {environment: {A: "${A}"}, networks: [front]}
        services:
          web: {<<: *all, image: "shop/web:${TAG:-1}"}
        networks: {front: {attachable: "${YES}"}}
        """
    result = read(text, values={"A": "a $ b", "YES": "true"})
    assert not result.findings
    body = {"environment": {"A": "a $ b"}, "networks": ["front"], "image": "shop/web:1"}
    assert result.document == {
        "services": {"web": body},
        "networks": {"front": {"attachable": True}},
    }


WRONG: dict[str, tuple[Mapping[str, Any] | str, str]] = {
    "a variable without value": (
        "services:\n  web:\n    image: shop/web:$TAG",
        "0.yml:3: the variable TAG has no value. Run `monsterstack env set TAG`, or write TAG=… "
        "under NAME_env in the inventory, where NAME is the stack or preview. Before `init`, write "
        "it to .env beside the file.",
    ),
    "with a message": (
        service({"hostname": "${HOST:?name it}"}),
        "0.yml:1: the variable HOST has no value (name it). Run `monsterstack env set HOST`",
    ),
    "a lonely dollar": (
        service({"labels": {"auth": "me:$2y$05$x"}}),
        "0.yml: services.web.labels.auth: $2 begins no variable. Write a dollar that belongs to "
        "the text twice: $$.",
    ),
    "a misspelt key": (
        service({"enviroment": {}}),
        "0.yml: services.web.enviroment: a stack file for Swarm has no such key. Did you mean "
        "environment?",
    ),
    "a key with another way": (
        service({"extends": "base"}),
        "0.yml: services.web.extends: a stack file for Swarm has no such key. Only plain",
    ),
    "an unknown key": (
        service({"deploy": {"resources": {"reservations": {"devices": []}}}}),
        "0.yml: services.web.deploy.resources.reservations.devices: a stack file for Swarm has no "
        "such key. Take it out.",
    ),
    "a gateway": (
        {**service({}), "networks": {"a": {"ipam": {"config": [{"gateway": "10.0.0.1"}]}}}},
        "0.yml: networks.a.ipam.config.gateway: a stack file for Swarm has no such key.",
    ),
    "a name that Swarm refuses": (
        {"services": {"web.1": {"image": "a"}}},
        "0.yml: services.web.1: Swarm takes letters, digits, '-' and '_' in a service's name",
    ),
    "an empty config": (
        {**service({}), "configs": {"a": {"content": ""}}},
        "0.yml: configs.a: it is empty, which Swarm rejects. Write something into it",
    ),
    "a config that is too long": (
        {**service({}), "configs": {"a": {"content": "a" * 1024000}}},
        "0.yml: configs.a: it has 1024000 bytes, and Swarm takes less than 1024000. Shorten it",
    ),
    "profiles alone": (
        service({"profiles": ["debug"]}),
        "0.yml: every service belongs to a profile. Name those that are to run under `profiles`",
    ),
    "a text for a number": (
        service({"deploy": {"replicas": "two"}}),
        "0.yml: services.web.deploy.replicas: 'two' is not one number. Correct it.",
    ),
    "a text for a truth": (
        service({"read_only": "maybe"}),
        "0.yml: services.web.read_only: 'maybe' is not true or false. Correct it.",
    ),
    "a word that no engine knows": (
        service({"deploy": {"update_config": {"failure_action": "rolback"}}}),
        "0.yml: services.web.deploy.update_config.failure_action: 'rolback' is not known. Write "
        "one of pause, continue, rollback.",
    ),
    "an alias inside itself": (
        "services:\n  web:\n    image: a\n    logging:\n      options: &a\n        b: *a",
        "0.yml: the compose file is not valid YAML: line 6: an alias of YAML stands inside itself.",
    ),
    "a truth for a text": (
        service({"environment": {"DEBUG": True}}),
        "0.yml: services.web.environment.DEBUG: true is not text. Write it in quotes.",
    ),
    "a colon in a list of variables": (
        service({"environment": [{"DEBUG": "1"}]}),
        "0.yml: services.web.environment: `- DEBUG: …` is not text. Write `- NAME=value`, or no "
        "dash before any name.",
    ),
    "a colon in a list of labels": (
        service({"deploy": {"labels": [{"traefik.port": 80}]}}),
        "0.yml: services.web.deploy.labels: `- traefik.port: …` is not text.",
    ),
    "a colon in a list of networks": (
        service({"networks": [{"front": None}]}),
        "0.yml: services.web.networks: `- front: …` is not text. Write `- NAME`, or no dash",
    ),
    "a secret that is a number": (
        {**service({}), "secrets": {"pin": {"content": 83}}},
        "0.yml: secrets.pin: its content is not text. Write it in quotes, or as a block behind |.",
    ),
    "an env_file that is not there": (
        service({"env_file": "no.env"}),
        "0.yml: services.web.env_file: no.env cannot be read: No such file or directory. Put the "
        "file there, or correct its name.",
    ),
    "a wrong env_file": (
        service({"env_file": "wrong.env"}),
        "0.yml: services.web.env_file: wrong.env: line 1 is not NAME=VALUE. Correct it.",
    ),
    "a secret without a variable": (
        {**service({}), "secrets": {"key": {"environment": "KEY"}}},
        "0.yml: secrets.key: the variable KEY has no value. Run `monsterstack env set KEY`",
    ),
    "no YAML": ("services: [", "0.yml: the compose file is not valid YAML: line "),
    "a tab": (
        "services:\n  web:\n    image: nginx\n\tports: []",
        "0.yml: the compose file is not valid YAML: line 4: there is a tab where YAML needs "
        "spaces. Correct",
    ),
    "a tab before a name": (
        "services:\n\tweb:\n\t\timage: nginx",
        "0.yml: the compose file is not valid YAML: line 2: a tab",
    ),
    "a service beside the others": (
        {**service({}), "db": {"image": "postgres"}},
        "0.yml: db: a service is beside `services`, not in it. Indent it",
    ),
    "an option that YAML takes for a mapping": (
        service({"command": [{"--label": "a"}]}),
        "0.yml: services.web.command: `- --label: …` is not text. Write it in quotes.",
    ),
    "an option of a driver": (
        {**service({}), "networks": {"n": {"driver_opts": {"encrypted": True}}}},
        "0.yml: networks.n.driver_opts.encrypted: true is not text. Write it in quotes.",
    ),
    "a key twice": (
        "services:\n  web:\n    image: a\n    image: b",
        "0.yml: the compose file is not valid YAML: line 4: image is in line 3 too. Correct it.",
    ),
}


@pytest.mark.parametrize(("document", "problem"), WRONG.values(), ids=WRONG)
def test_each_mistake_is_reported_with_its_location_and_remedy(
    document: Mapping[str, Any] | str, problem: str
) -> None:
    (finding,) = read(document).findings
    assert str(finding).startswith(problem)


def test_a_key_without_a_value_is_dropped() -> None:
    """A key whose entries are all commented out is null. Docker rejects that with `environment must
    be a mapping`."""
    keys = ("environment", "labels", "command", "healthcheck", "logging", "networks", "deploy")
    result = read(service(dict.fromkeys(keys)))
    assert not result.findings
    assert set(result.document["services"]["web"]) <= {"image"}


def test_all_mistakes_are_reported_in_one_run() -> None:
    result = read(service({"hostname": "$A", "user": "$B", "env_file": "no.env"}), "[]")
    assert len(result.findings) == 4


# Two files over each other: the services of both, and what they are together.
MERGED: dict[str, tuple[dict[str, Any], dict[str, Any], dict[str, Any]]] = {
    "environment": (
        {"environment": ["A=1", "B=2"]},
        {"environment": {"B": 3, "C": None}},
        {"environment": {"A": "1", "B": 3, "C": None}},
    ),
    "a name alone takes nothing away": (
        {"environment": {"A": "1"}},
        {"environment": ["A"]},
        {"environment": {"A": "1"}},
    ),
    "labels": (
        {"deploy": {"labels": ["a=1"], "replicas": 2}},
        {"deploy": {"labels": {"b": "2"}, "replicas": 0}},
        {"deploy": {"labels": {"a": "1", "b": "2"}, "replicas": 0}},
    ),
    "ports by what is published": (
        {"ports": [{"target": 80, "published": 80}, "90:90"]},
        {"ports": ["80:81"]},
        {"ports": ["80:81", "90:90"]},
    ),
    "volumes by their target": (
        {"volumes": ["one:/x", "two:/y"]},
        {"volumes": [{"type": "volume", "source": "three", "target": "/x"}]},
        {"volumes": [{"type": "volume", "source": "three", "target": "/x"}, "two:/y"]},
    ),
    "commands as a whole": ({"command": "a b"}, {"command": ["c"]}, {"command": ["c"]}),
    "networks": (
        {"networks": ["a"]},
        {"networks": {"b": {"aliases": ["x"]}}},
        {"networks": {"a": None, "b": {"aliases": ["x"]}}},
    ),
    "secrets by their source": (
        {"secrets": ["a", {"source": "b", "target": "t"}]},
        {"secrets": ["b"]},
        {"secrets": ["a", "b"]},
    ),
    "lists": (
        {"deploy": {"placement": {"constraints": ["node.role==worker"]}}},
        {"deploy": {"placement": {"constraints": ["node.labels.a==1"]}}},
        {"deploy": {"placement": {"constraints": ["node.role==worker", "node.labels.a==1"]}}},
    ),
    "a text and a list": ({"tmpfs": "/a"}, {"tmpfs": ["/b"]}, {"tmpfs": ["/a", "/b"]}),
    "options of one log driver": (
        {"logging": {"driver": "json-file", "options": {"max-size": "1m"}}},
        {"logging": {"options": {"max-file": "2"}}},
        {"logging": {"driver": "json-file", "options": {"max-size": "1m", "max-file": "2"}}},
    ),
    "options of another log driver": (
        {"logging": {"driver": "json-file", "options": {"max-size": "1m"}}},
        {"logging": {"driver": "syslog"}},
        {"logging": {"driver": "syslog"}},
    ),
    "the time of a health check": (
        {"healthcheck": {"test": "true", "interval": "10s"}},
        {"healthcheck": {"interval": "5s"}},
        {"healthcheck": {"test": "true", "interval": "5s"}},
    ),
}


@pytest.mark.parametrize(("below", "above", "both"), MERGED.values(), ids=MERGED)
def test_a_later_file_is_merged_into_an_earlier_one_key_by_key(
    below: dict[str, Any], above: dict[str, Any], both: dict[str, Any]
) -> None:
    assert become(below, above) == both


@needs_client
def test_the_docker_client_merges_files_the_same_way(tmp_path: Path) -> None:
    below, above, both = (
        {
            f"s{row}": {"image": "nginx", **bodies[part]}
            for row, bodies in enumerate(MERGED.values())
        }
        for part in range(3)
    )
    answer = config(tmp_path, {"services": below}, {"services": above})
    assert answer == config(tmp_path, {"services": both})


# Where Docker's client does what nobody can want.
MENDED: dict[str, tuple[dict[str, Any], dict[str, Any], dict[str, Any]]] = {
    "the command of a health check": (
        {"healthcheck": {"test": ["CMD", "a"]}},
        {"healthcheck": {"test": ["CMD", "b"]}},
        {"healthcheck": {"test": ["CMD", "b"]}},
    ),
    "a later false": ({"read_only": True}, {"read_only": False}, {"read_only": False}),
    "the same twice": ({"cap_add": ["A"]}, {"cap_add": ["A", "B"]}, {"cap_add": ["A", "B"]}),
}


@pytest.mark.parametrize(("below", "above", "both"), MENDED.values(), ids=MENDED)
def test_merging_replaces_health_tests_honours_false_and_drops_duplicates(
    below: dict[str, Any], above: dict[str, Any], both: dict[str, Any]
) -> None:
    assert become(below, above) == both


def test_merging_combines_the_services_and_networks_of_both_files() -> None:
    below = {**service({}), "networks": {"a": {"driver": "overlay"}, "b": {}}}
    above = {"services": {"db": {"image": "postgres"}}, "networks": {"a": {"external": True}}}
    document = read(below, above).document
    assert document["networks"] == {"a": {"external": True}, "b": {}}
    assert list(document["services"]) == ["web", "db"]


ENVIRONMENTS: dict[str, tuple[list[dict[str, Any]], dict[str, Any]]] = {
    "from a file": ([{"env_file": "web.env"}], {"A": "1", "B": "2", "C": "c"}),
    "the last file counts": (
        [{"env_file": ["web.env", {"path": "other.env"}]}],
        {"A": "1", "B": "3", "C": "c"},
    ),
    "environment counts more": (
        [{"env_file": ["other.env"], "environment": ["B=4", "C"]}],
        {"B": "4", "C": "c"},
    ),
    "a later stack file counts more": (
        [{"environment": {"B": "4", "D": "5"}}, {"env_file": "other.env"}],
        {"B": "3", "D": "5"},
    ),
    "a file that may be missing": (
        [{"env_file": [{"path": "no.env", "required": False}], "environment": {"B": 1}}],
        {"B": 1},
    ),
}


@pytest.mark.parametrize(("bodies", "found"), ENVIRONMENTS.values(), ids=ENVIRONMENTS)
def test_env_file_and_environment_are_combined_in_order_of_precedence(
    bodies: list[dict[str, Any]], found: dict[str, Any]
) -> None:
    assert become(*bodies, values={"C": "c"}) == {"environment": found}


def test_secrets_and_configs_are_read_and_become_external_references() -> None:
    given = {
        "secrets": {
            "file": {"file": "app.conf"},
            "variable": {"environment": "KEY"},
            "there": {"external": True},
        },
        "configs": {
            "text": {"content": "user ${KEY}"},
            "file": {"file": "app.conf", "name": "shop-${KEY}"},
            "there": {"external": {"name": "other"}},
        },
    }
    result = read({**service({"secrets": ["file"]}), **given}, values={"KEY": "k"})
    assert not result.findings
    assert result.secrets == {"file": "listen 80", "variable": "k"}
    assert result.configs == {"text": "user k", "file": "listen 80"}
    document = conversion.completed(
        result.document, {}, {}, {name: f"s_{name}" for name in result.secrets}, {"text": "c_text"}
    )
    assert document["secrets"] == {
        "file": {"external": True, "name": "s_file"},
        "variable": {"external": True, "name": "s_variable"},
        "there": {"external": True},
    }
    assert document["configs"]["text"] == {"external": True, "name": "c_text"}


PROFILES = {
    "none": ((), ["web"]),
    "one": (("debug",), ["web", "shell"]),
    "another": (("test",), ["web"]),
}


@pytest.mark.parametrize(("profiles", "names"), PROFILES.values(), ids=PROFILES)
def test_a_service_with_profiles_is_included_only_if_one_is_active(
    profiles: tuple[str, ...], names: list[str]
) -> None:
    shell = {"image": "busybox", "profiles": ["debug", "tools"]}
    document = {"services": {"web": {"image": "nginx"}, "shell": shell}}
    # What a later file says of a service does not start it.
    later = {"services": {"shell": {"command": "sh"}}}
    result = read(document, later, profiles=profiles)
    assert list(result.document["services"]) == names
    assert "profiles" not in result.document["services"].get("shell", {})


def test_a_misspelt_profile_is_rejected_with_a_suggestion() -> None:
    document = {"services": {"web": {"image": "a"}, "sh": {"image": "a", "profiles": ["debug"]}}}
    (finding,) = read(document, profiles=("debgu",)).findings
    assert str(finding) == "0.yml: no service has the profile debgu. Did you mean debug?"


def test_a_profile_can_come_from_a_variable_or_a_later_file() -> None:
    shell: dict[str, Any] = {"image": "busybox", "profiles": ["${P}"]}
    document = {"services": {"web": {"image": "a"}, "sh": shell}}
    found = read(document, values={"P": "x"}, profiles=("x",))
    assert found.document["services"]["sh"]["image"] == "busybox"
    first = {"services": {"web": {"image": "a"}, "sh": {**shell, "profiles": ["a"]}}}
    found = read(first, {"services": {"sh": {"profiles": ["b"]}}}, profiles=("b",))
    assert found.document["services"]["sh"]["image"] == "busybox"


def test_a_service_of_an_inactive_profile_needs_no_files_or_variables() -> None:
    shell = {
        "image": "busybox",
        "profiles": ["debug"],
        "env_file": "no.env",
        "volumes": [".:/a"],
        "platform": "linux/amd64",
        "environment": {"TOKEN": "${DEV_TOKEN}"},
    }
    assert not read({"services": {"web": {"image": "nginx"}, "shell": shell}}).findings


BUILDS = {
    "a folder": (".", {"context": ".", "dockerfile": "Dockerfile", "target": "", "args": {}}),
    "more": (
        {"context": "app", "dockerfile": "Prod", "target": "run", "args": ["V=1", "W", "X"]},
        {"context": "app", "dockerfile": "Prod", "target": "run", "args": {"V": "1", "X": "2"}},
    ),
}


@pytest.mark.parametrize(("build", "found"), BUILDS.values(), ids=BUILDS)
def test_a_build_section_is_normalised_and_removed_from_the_service(
    build: Any, found: dict[str, Any]
) -> None:
    # X has a value among the variables, and for W the Dockerfile has its own.
    result = read({"services": {"web": {"build": build}}}, values={"X": "2"})
    assert result.builds == {"web": found}
    assert result.document["services"] == {"web": {}}


def test_a_misspelt_build_key_is_rejected() -> None:
    """The last stage of the Dockerfile would be built and released instead."""
    build = {"context": ".", "traget": "run", "cache_from": ["web:1"], "x-note": 1}
    (found,) = read({"services": {"web": {"build": build}}}).findings
    assert found.where.endswith("services.web.build.traget")
    assert found.remedy == "Did you mean target?"


def test_completed_applies_resolved_images_and_replica_settings() -> None:
    body = {"image": "shop/web:1", "deploy": {"replicas": 2, "mode": "replicated"}}
    document = {"services": {"web": body, "db": {"image": "postgres"}}}
    settings = {"web": {"replicas": 5}, "db": {"replicas": 1}, "port": 80}
    assert conversion.completed(document, {"web": "shop/web:1@sha256:0"}, settings, {}, {}) == {
        "services": {
            "web": {
                "image": "shop/web:1@sha256:0",
                "deploy": {"replicas": 5, "mode": "replicated"},
            },
            "db": {"image": "postgres"},
        }
    }


def test_a_variable_without_a_value_is_not_taken_from_the_managers_shell() -> None:
    document = read(service({"environment": ["HOME", "A=1"]})).document
    made = conversion.completed(document, {}, {}, {}, {})
    assert made["services"]["web"]["environment"] == {"A": "1"}


@needs_client
def test_dollars_in_values_reach_the_docker_client_unchanged(tmp_path: Path) -> None:
    """It fills in variables again: a dollar in a value is none."""
    document = read(service({"hostname": "$A"}), values={"A": "${B}$$c"}).document
    answer = config(tmp_path, compose.escaped(document))
    assert answer["web"]["hostname"] == "${B}$$c"


def test_docker_stack_yml_comes_first_among_the_stack_file_names() -> None:
    assert conversion.names("shop")[:4] == [
        "docker-stack.yml",
        "docker-stack.yaml",
        "shop-stack.yml",
        "shop-stack.yaml",
    ]


@pytest.mark.parametrize(
    ("body", "remedy"),
    [
        ({"deploy": {"max_replicas_per_node": 1}}, "It belongs under placement."),
        ({"max_replicas_per_node": 1}, "It belongs under deploy.placement."),
        ({"deploy": {"delay": "1s"}}, "Take it out."),
    ],
    ids=["one-level", "two-levels", "ambiguous"],
)
def test_the_remedy_for_a_misplaced_key_names_the_right_section(body, remedy):
    assert [finding.remedy for finding in read(service(body)).findings] == [remedy]
