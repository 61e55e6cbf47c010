"""How a stack's files are found and read: names, paths, variables, include and extends."""

import json
import random
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules import RULES
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.variables import (
    stack_names,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    yaml_parser,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from tests.unit.oracles import compose_config, needs_compose
from tests.unit.playing import needs_client

MAIN = "compose.yml"


def web(**body):
    return {"services": {"web": {"image": "nginx", **body}}}


def write(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        text = json.dumps(content) if isinstance(content, dict) else content
        (folder / name).write_bytes(text.encode() if isinstance(text, str) else text)


def read(folder, files, /, given=None, **definition):
    write(folder, files)
    return plain_stacks.read(folder, Definition.of(definition), given or {})


def services(plain):
    assert plain.read.findings == []
    return plain.read.document["services"]


def rules(plain):
    assert all(RULES[one.rule].level == one.level for one in plain.read.remarks)
    return [one.rule for one in plain.read.remarks]


def places(plain, folder):
    return [one.where.removeprefix(f"{folder}/") for one in plain.read.findings]


def test_a_single_stack_file_is_used_whatever_its_name(tmp_path):
    files = {"web-agent.yml": web(), "prometheus.yml": "global: {}", ".gitlab-ci.yml": web()}
    plain = read(tmp_path / "shop", {**files, "web-agent.override.yml": web()})
    assert (plain.files, list(services(plain))) == (["web-agent.yml"], ["web"])
    assert plain.passed_over == ["web-agent.override.yml"]
    write(tmp_path / "notes", {"prometheus.yml": "http:\n  services: {}"})
    assert stack_names([str(tmp_path)]) == {"shop"}


def test_several_stack_files_with_unusual_names_are_rejected(tmp_path):
    (finding,) = read(tmp_path, {"a.yml": web(), "b.yaml": web()}).read.findings
    assert "a.yml, b.yaml" in finding.problem


def test_a_broken_stack_file_link_is_an_error_instead_of_being_skipped(tmp_path):
    (tmp_path / "docker-stack.yml").symlink_to("gone.yml")
    assert places(read(tmp_path, {MAIN: web()}), tmp_path) == ["docker-stack.yml"]


def test_an_override_file_is_reported_as_unread_unless_it_is_listed(tmp_path):
    files = {
        "docker-compose.yml": web(environment={"MODE": "base"}),
        "docker-compose.override.yml": web(environment={"MODE": "override"}),
    }
    plain = read(tmp_path, files)
    assert services(plain)["web"]["environment"] == {"MODE": "base"}
    assert (plain.passed_over, rules(plain)) == (["docker-compose.override.yml"], ["file-unread"])
    plain = plain_stacks.read(tmp_path, Definition.of({"files": list(files)}), {})
    assert services(plain)["web"]["environment"] == {"MODE": "override"}
    assert (plain.passed_over, rules(plain)) == ([], [])


def test_relative_paths_resolve_from_the_folder_of_the_first_file(tmp_path):
    write(tmp_path, {"deploy/stack.yml": web(env_file="app.env", build=".", hostname="$HOST")})
    write(tmp_path, {"app.env": "MODE=dev", "Dockerfile": "", "deploy/.env": "HOST=h"})
    definition = {"files": ["deploy/stack.yml"]}
    plain = plain_stacks.read(tmp_path, Definition.of(definition), {})
    # What is only in the stack's folder counts as it always did.
    assert services(plain)["web"]["environment"] == {"MODE": "dev"}
    assert plain.beside / plain.read.builds["web"]["context"] == tmp_path
    assert rules(plain) == ["file-unread"] * 2
    write(tmp_path, {"deploy/app.env": "MODE=prod", "deploy/Dockerfile": ""})
    plain = plain_stacks.read(tmp_path, Definition.of(definition), {})
    assert services(plain)["web"]["environment"] == {"MODE": "prod"}
    assert services(plain)["web"]["hostname"] == "h"
    assert plain.beside / plain.read.builds["web"]["context"] == tmp_path / "deploy"
    assert rules(plain) == []


@needs_client
@pytest.mark.parametrize("seed", range(5))
def test_the_docker_client_resolves_env_file_paths_the_same_way(tmp_path, seed):
    rng = random.Random(seed)
    folders = [".", "a", "a/b", "c", "c/a"]
    top = tmp_path / "x/shop"
    for folder in ("..", "../a", "../c", *(f"{one}/{two}" for one in folders for two in folders)):
        write(top, {f"{folder}/app.env": f"FROM={(top / folder).resolve()}"})
    names = [f"{folder}/{number}.yml" for number, folder in enumerate(rng.sample(folders, 3))]
    for number, name in enumerate(names):
        starts = ["", "./", "../", "a/", "c/../", "./a//b/", f"{top}/", "$PWD/c/"]
        bodies = {
            f"s{number}{n}": {"image": "a", "env_file": rng.choice(starts) + "app.env"}
            for n in range(10)
        }
        write(top, {name: {"services": bodies}})
    command = ["docker", "stack", "config", *(f"-c{name}" for name in names)]
    said = subprocess.check_output(["env", f"PWD={top}", *command], cwd=top, text=True)
    ours, theirs = (
        {name: body["environment"] for name, body in one.items()}
        for one in (
            services(plain_stacks.read(top, Definition.of({"files": names}), {})),
            compose.load(said)["services"],
        )
    )
    assert ours == theirs


def test_pwd_is_the_stack_folder_and_its_mounts_are_converted(tmp_path):
    document = web(configs=["c"], volumes=["${PWD}/a.conf:/a.conf:ro", "$DATA:/data", "/srv:/srv"])
    document["configs"] = {"c": {"file": "$PWD/site.conf"}}
    files = {MAIN: document, "site.conf": "a=1", "a.conf": "b=2", ".env": "DATA=$PWD/data"}
    plain = read(tmp_path, files)
    assert sorted(plain.read.configs.values()) == ["a=1", "b=2"]
    data = {"type": "volume", "source": "dir-data", "target": "/data"}
    assert services(plain)["web"]["volumes"] == [data, "/srv:/srv"]


@pytest.mark.parametrize("source", ["{}/data", "$PWD/data"])
def test_an_absolute_path_given_by_the_user_stays_a_bind_mount(tmp_path, source):
    files = {MAIN: web(volumes=[f"{source.format(tmp_path)}:/data"])}
    plain = read(tmp_path, files, {"PWD": str(tmp_path)} if "$" in source else {})
    assert services(plain)["web"]["volumes"] == [f"{tmp_path}/data:/data"]


def test_the_inventory_and_the_tag_reach_derived_values(tmp_path):
    files = {
        ".env": "DB=dev\nURL=pg://${DB}/shop\nTAG=1\nIMAGE=shop:$TAG",
        MAIN: web(image="$IMAGE", environment=["URL=${URL}"]),
    }
    plain = read(tmp_path, files, {"DB": "prod", "TAG": "2"})
    assert services(plain)["web"] == {"image": "shop:2", "environment": {"URL": "pg://prod/shop"}}
    assert plain.uses("TAG")


def test_a_value_that_lacks_a_variable_is_an_error_where_it_is_used(tmp_path):
    plain = read(tmp_path, {".env": "A=1\nSECRET=abc$hunter2", MAIN: web()})
    assert (list(services(plain)), rules(plain)) == (["web"], ["env-unset"])
    plain = read(tmp_path, {MAIN: web(environment=["SECRET"])})
    assert places(plain, tmp_path) == [".env:2"]
    assert "hunter2" not in str(plain.read.findings)


def test_env_file_quotes_and_utf_16_are_rejected(tmp_path):
    plain = read(tmp_path, {MAIN: web(env_file="app.env"), "app.env": 'TITLE="two words"'})
    assert services(plain)["web"]["environment"] == {"TITLE": '"two words"'}
    assert rules(plain) == ["env-quotes"]
    assert "TITLE" in str(plain.read.remarks)
    assert "two words" not in str(plain.read.remarks)
    (finding,) = read(tmp_path, {"app.env": "A=1\r\n".encode("utf-16")}).read.findings
    assert "UTF-8" in finding.remedy


def test_a_utf_16_stack_file_is_read_and_its_second_document_is_reported(tmp_path):
    plain = read(tmp_path, {MAIN: f"{json.dumps(web())}\n---\na: b".encode("utf-16")})
    assert (list(services(plain)), rules(plain)) == (["web"], ["yaml-dropped"])


@pytest.mark.parametrize("name", [MAIN, ".env", "app.env"])
def test_a_huge_file_is_not_read(tmp_path, name):
    write(tmp_path, {MAIN: web(env_file="app.env"), ".env": "", "app.env": ""})
    with (tmp_path / name).open("ab") as file:
        file.truncate(2**40)  # sparse
    (finding,) = plain_stacks.read(tmp_path, Definition(), {}).read.findings
    assert name in str(finding)
    assert f"{yaml_parser.MAX_BYTES // 2**20} MiB" in finding.problem


INCLUDING = {
    MAIN: {"include": ["db/compose.yml"], **web(environment={"NAME": "${NAME:-none}"})},
    ".env": "BOTH=top",
    "db/.env": "BOTH=own\nNAME=a$$b",
    "db/compose.yml": {
        "include": [{"path": ["../job/a.yml", "../job/b.yml"], "env_file": "../job/values"}],
        "services": {
            "db": {
                "image": "db",
                "env_file": "db.env",
                "environment": ["NAME", "BOTH=$BOTH"],
                "volumes": ["./my.cnf:/my.cnf:ro", "data:/data"],
                "secrets": ["password"],
            }
        },
        "volumes": {"data": None},
        "secrets": {"password": {"file": "password"}},
    },
    "db/db.env": "FROM=db",
    "db/my.cnf": "cnf",
    "db/password": "word",
    "job/values": "WHO=${NAME}!",
    "job/Dockerfile": "",
    "job/a.yml": {"services": {"job": {"build": {"target": "run"}}}},
    "job/b.yml": {"services": {"job": {"environment": {"WHO": "$WHO"}}}},
}
ENVIRONMENTS = {
    "job": {"WHO": "a$b!"},
    "db": {"FROM": "db", "NAME": "a$b", "BOTH": "top"},
    "web": {"NAME": "none"},
}


def test_an_included_file_has_its_own_folder_and_variables(tmp_path):
    plain = read(tmp_path, INCLUDING)
    assert {name: body["environment"] for name, body in services(plain).items()} == ENVIRONMENTS
    assert (plain.read.secrets, [*plain.read.configs.values()]) == ({"password": "word"}, ["cnf"])
    assert plain.read.builds["job"]["context"] == "./job"


@needs_compose
def test_docker_compose_resolves_includes_the_same_way(tmp_path):
    write(tmp_path, INCLUDING)
    theirs = compose_config(tmp_path, {})["services"]
    assert {name: body["environment"] for name, body in theirs.items()} == compose.escaped(
        ENVIRONMENTS
    )
    assert theirs["job"]["build"]["context"] == str(tmp_path / "job")


def test_extends_takes_one_service_of_another_file(tmp_path):
    base = {"image": "a", "env_file": "a.env", "ports": ["53:53"], "command": ["x", "$$HOME"]}
    files = {
        "lib/base.yml": {"services": {"base": base, "other": {"image": "$UNSET"}}},
        "lib/a.env": "A=1\nB=1",
        MAIN: web(
            extends={"file": "lib/base.yml", "service": "base"},
            environment=["B=2"],
            ports=["53:53/udp"],
        ),
    }
    assert services(read(tmp_path, files)) == {
        "web": {
            "image": "nginx",
            "environment": {"A": "1", "B": "2"},
            "ports": ["53:53", "53:53/udp"],
            "command": ["x", "$HOME"],
        }
    }


def random_service(rng):
    def some(*items):
        return rng.sample(items, rng.randint(1, 2))

    def named():
        # Each value once: Compose loses a value that goes back to that of an earlier base.
        found = {name: f"${{U:-v{rng.random()}}}" for name in some("A", "B", "C")}
        return rng.choice([found, [f"{name}={text}" for name, text in found.items()]])

    keys = {
        "environment": named(),
        "env_file": rng.choice(["a.env", ["b.env"]]),
        "labels": named(),
        "command": some("a", "b", "c"),
        "dns": rng.choice(["192.0.2.1", some("192.0.2.2", "192.0.2.3")]),
        "cap_add": some("CHOWN", "KILL", "SETUID"),
        "ports": some("80:80", "81:80", "80:80/udp"),
        "volumes": [f"/{rng.choice('ab')}:{target}" for target in some("/x", "/y", "/z")],
        "networks": rng.choice([some("m", "n"), {"m": {"aliases": some("p", "q", "r")}}]),
        "healthcheck": rng.choice([{"test": ["CMD", *some("a", "b")]}, {"retries": 2}]),
        "logging": {"driver": rng.choice(["local", "syslog"]), "options": {rng.choice("ab"): "1"}},
        "deploy": rng.choice([{"replicas": rng.randint(1, 3)}, {"labels": named()}]),
    }
    return {"image": "a", **dict(rng.sample(sorted(keys.items()), 6))}


def comparable(body):
    """The parts of a service that Compose and we print in different forms, in one form."""
    one = compose.parse({"services": {"one": body}}).services["one"]
    networks = body.get("networks") or {"default": None}
    networks = networks if isinstance(networks, dict) else dict.fromkeys(networks)
    dns = body.get("dns", [])
    return {
        **{key: body.get(key) for key in ("command", "cap_add", "logging")},
        **{key: getattr(one, key) for key in ("environment", "labels", "labels_inside", "ports")},
        **{key: getattr(one, key) for key in ("volumes", "healthcheck", "replicas")},
        "networks": {name: inner or None for name, inner in networks.items()},
        "dns": [dns] if isinstance(dns, str) else dns,
    }


@needs_compose
@pytest.mark.parametrize("seed", range(3))
def test_docker_compose_extends_random_services_the_same_way(tmp_path, seed):
    rng = random.Random(seed)
    bases, own = {}, {}
    for number in range(40):
        bases[f"a{number}"] = random_service(rng)
        bases[f"b{number}"] = {**random_service(rng), "extends": f"a{number}"}
        extends = {"file": "lib/base.yml", "service": f"b{number}"}
        own[f"c{number}"] = {**random_service(rng), "extends": extends}
        own[f"d{number}"] = {**random_service(rng), "extends": {"service": f"c{number}"}}
    files = {name: f"A={name}\nD={name}" for name in ("a.env", "b.env", "lib/a.env", "lib/b.env")}
    files[MAIN] = {"services": own, "networks": {"m": None, "n": None}}
    ours = services(read(tmp_path, {**files, "lib/base.yml": {"services": bases}}))
    for name, body in compose_config(tmp_path, {})["services"].items():
        assert comparable(ours.pop(name)) == comparable(body), name
    assert not ours


WRONG = {
    "an include of itself": ({"include": [MAIN]}, "compose.yml: include"),
    "a missing file": ({"include": ["gone.yml"]}, "gone.yml"),
    "a missing env_file": ({"include": [{"path": "a.yml", "env_file": "gone"}]}, "gone"),
    "a URL": ({"include": ["oci://registry.example/a"]}, "compose.yml: include"),
    "no path": ({"include": [{"file": "a.yml"}]}, "compose.yml: include"),
    "a service that extends itself": (web(extends="web"), "compose.yml: services.web.extends"),
    "an unknown service": (web(extends="wbe"), "compose.yml: services.web.extends"),
    "no service": (web(extends={"file": "a.yml"}), "compose.yml: services.web.extends"),
    "a chain without end": (
        {"services": {f"s{n}": {"extends": f"s{n + 1}"} for n in range(2000)}},
        f"compose.yml: services.s{yaml_parser.MAX_DEPTH + 1}.extends",
    ),
    "too many copies": (
        {
            "services": {
                "a": {"image": "a" * 2**20},
                **{f"s{n}": {"extends": "a"} for n in range(9)},
            }
        },
        "compose.yml: services.s3.extends",
    ),
}


@pytest.mark.parametrize(("document", "place"), WRONG.values(), ids=WRONG)
def test_an_invalid_include_or_extends_is_reported_at_its_location(tmp_path, document, place):
    assert places(read(tmp_path, {MAIN: document}), tmp_path) == [place]
