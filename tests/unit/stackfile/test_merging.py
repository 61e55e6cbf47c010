"""Several stack files become what Docker's client makes of them.

The values leave out the places where `merged` says that it differs.
"""

import json
import random
import shutil
import subprocess

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import conversion
from tests.unit.playing import needs_client

PAIRS = [["a=1", "b=2"], {"a": "3"}, {"b": "", "c": 4}, ["c=5"], ["a"], {"b": None}, {}, []]
PACE = {"parallelism": [0, 2], "delay": ["1s", "5s"], "max_failure_ratio": [0.1, 0.5]}
# A mapping stands for some of its keys, a list for one of its entries.
SERVICE = {
    "image": ["a", "b", ""],
    "user": ["1", "app", ""],
    "command": ["a b", ["c"], [], ""],
    "entrypoint": ["a", ["b", "c"], [], [""]],
    "init": [True],
    "stop_grace_period": ["1s", "3s"],
    "oom_score_adj": [1, 5],
    "environment": PAIRS,
    "labels": PAIRS,
    "sysctls": PAIRS,
    "dns": ["10.0.0.1", ["10.0.0.2", "10.0.0.3"], []],
    "extra_hosts": [["a:10.0.0.1"], {"b": "10.0.0.2"}, {"a": "10.0.0.3"}, ["c=10.0.0.4"]],
    "ports": [
        ["80:80", "81:81"],
        ["80:90"],
        ["80-82:90-92"],
        ["81-83:70-72/udp"],
        [{"target": 1, "published": 81, "mode": "host"}],
        [9000],
        [{"target": 9001}],
        [],
    ],
    "volumes": [["a:/a", "/b"], ["/x:/a:ro"], [{"type": "tmpfs", "target": "/b"}], ["b:/c"], []],
    "secrets": [["a"], [{"source": "a", "target": "t"}, "b"], []],
    "networks": [
        ["a"],
        ["b"],
        {"a": {"aliases": ["x"]}},
        {"a": {"aliases": ["y"]}, "b": None},
        {"a": {"ipv4_address": "10.0.0.9"}},
        {"a": {}},
    ],
    "ulimits": {"nofile": [1, {"soft": 2, "hard": 3}, {"soft": 4, "hard": 5}], "nproc": [6, 7]},
    "logging": [
        {**driver, "options": options}
        for driver in ({}, {"driver": "json-file"}, {"driver": "syslog"})
        for options in ({"labels": "a,b"}, {"labels": "c", "tag": "t"}, {"tag": ""})
    ],
    "healthcheck": {"interval": ["1s", "2s"], "retries": [1, 2]},
    "deploy": {
        "replicas": [0, 3],
        "labels": PAIRS,
        "update_config": PACE,
        "restart_policy": {"condition": ["any", "none"], "max_attempts": [0, 2]},
        "resources": {"limits": {"cpus": ["1", "0", ""], "memory": ["1M", "2M"], "pids": [8, 9]}},
        "placement": {
            "constraints": [["node.role==worker"], ["node.labels.a==1"], []],
            "max_replicas_per_node": [1, 2],
        },
    },
}
DEFINED = {
    "networks": [None, {}, {"internal": True}, {"labels": {"a": "1"}}, {"external": True}],
    "volumes": [None, {"name": "n"}, {"driver": "d", "driver_opts": {"a": "1"}}],
}


def some(chance, choices):
    if isinstance(choices, list):
        return chance.choice(choices)
    return {key: some(chance, inner) for key, inner in choices.items() if chance.random() < 0.6}


def of_client(folder, *documents):
    command = [shutil.which("docker"), "stack", "config"]
    for number, document in enumerate(documents):
        (folder / f"{number}.yml").write_text(json.dumps(document))
        command += ["-c", f"{number}.yml"]
    done = subprocess.run(command, cwd=folder, env={}, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return dict(leaves((), yaml.load(done.stdout, yaml.CSafeLoader)))


def leaves(path, value):
    """Without what Swarm cannot tell apart: empty values, and the order of a set."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from leaves((*path, key), inner)
        if path[-2:-1] == ("networks",):
            yield path, "there"
    elif isinstance(value, list) and path[-1] not in ("command", "entrypoint"):
        yield path, sorted({json.dumps(one).replace("=", ":") for one in value})
    elif path[-2:-1] == ("networks",):
        yield path, "there"
    elif value is not None:
        yield path, value


@needs_client
@pytest.mark.parametrize("files", [2, 3])
def test_random_files_merge_as_in_the_client(tmp_path, files):
    chance = random.Random(files)
    documents = [
        {
            "services": {f"s{row}": some(chance, SERVICE) for row in range(150)},
            **{
                section: {f"n{row}": chance.choice(bodies) for row in range(30)}
                for section, bodies in DEFINED.items()
            },
        }
        for _round in range(files)
    ]
    ours = conversion.read({str(n): json.dumps(one) for n, one in enumerate(documents)}, {}, str)
    assert not ours.findings
    assert of_client(tmp_path, ours.document) == of_client(tmp_path, *documents)


def read(*bodies):
    files = {str(n): json.dumps({"services": {"web": one}}) for n, one in enumerate(bodies)}
    return conversion.read(files, {}, str)


def test_a_later_empty_value_is_ignored_with_a_warning():
    stack = read({"environment": {"A": "s3cret"}}, {"environment": {"A": ""}})
    assert stack.document["services"]["web"] == {"environment": {"A": "s3cret"}}
    (remark,) = stack.remarks
    assert remark.rule == "ignored-key"
    assert "environment.A" in str(remark)
    assert "s3cret" not in str(remark)


def test_a_range_that_nothing_replaces_stays_as_written():
    stack = read({"ports": ["80-82:90-92"]}, {"ports": ["83:93"]})
    assert stack.document["services"]["web"] == {"ports": ["80-82:90-92", "83:93"]}


def test_builds_merge_in_any_of_their_forms():
    stack = read(
        {"build": "app"}, {"build": {"args": ["A=1", "B=1"]}}, {"build": {"args": {"B": 2}}}
    )
    assert stack.builds["web"]["context"] == "app"
    assert stack.builds["web"]["args"] == {"A": "1", "B": "2"}
