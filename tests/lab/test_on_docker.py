"""The driver for containers, without Docker: when it is chosen, what it asks and rejects."""

import io
import json
import re
import tarfile
from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path

import pytest
import yaml

from lab import containers, drivers, host, login, plan, seed
from lab.on_docker import client, commands, images, nodes
from lab.plan import Lab, LabError, Node

PROJECT = Path(__file__).resolve().parents[2]
M1 = Node("m1", IPv4Address("198.18.9.11"), memory=700)
LAB = Lab("t", IPv4Network("198.18.9.0/24"), 5000, (M1,), mtu=1400)


@pytest.fixture(autouse=True)
def _no_lab(tmp_path, monkeypatch):
    monkeypatch.setattr(plan, "RUN_ROOT", tmp_path / "run")
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("PATH", str(tmp_path))
    for name in (drivers.VARIABLE, images.SOURCE, images.BASE):
        monkeypatch.delenv(name, raising=False)


def fake_docker(folder, script):
    for name in ("docker", "ssh-keygen"):
        (folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (folder / name).chmod(0o755)


@pytest.mark.parametrize(
    ("asked", "existing", "obstacles", "driver"),
    [
        pytest.param("", "", [], "vm", id="root-on-debian"),
        pytest.param("", "", ["root"], "containers", id="laptop"),
        pytest.param("containers", "", [], "containers", id="asked"),
        pytest.param("vm", "", ["root"], "vm", id="asked-in-vain"),
        pytest.param("", "containers", [], "containers", id="later-shell-without-the-variable"),
        pytest.param("", "vm", ["root"], "vm", id="status-of-roots-lab"),
        pytest.param("vm", "containers", [], "containers", id="down-removes-what-exists"),
    ],
)
def test_choice(asked, existing, obstacles, driver):
    assert drivers.choose(asked, existing, obstacles)[0] == driver


def test_the_reason_names_what_is_missing():
    assert "Debian and root" in drivers.choose("", "", ["Debian", "root"])[1]


def test_an_unknown_driver_is_rejected():
    with pytest.raises(LabError, match="MONSTERSTACK_LAB_DRIVER is 'docker'"):
        drivers.choose("docker", "", [])


def test_a_lab_does_not_change_its_kind(monkeypatch):
    LAB.state_dir.mkdir(parents=True)
    monkeypatch.setenv(drivers.VARIABLE, "vm")
    with pytest.raises(LabError, match="bin/lab down"):
        drivers.of(LAB, starting=True)
    assert drivers.of(LAB)[0] == "containers"


def test_keys_are_where_the_lab_is():
    assert login.key(LAB).is_relative_to(LAB.run_dir)
    LAB.state_dir.mkdir(parents=True)
    assert login.key(LAB).is_relative_to(Path.home() / ".local")


def test_addresses_are_those_of_virtual_machines():
    assert {"--subnet=198.18.9.0/24", "--gateway=198.18.9.254"} < set(commands.network(LAB))
    assert "--opt=com.docker.network.driver.mtu=1400" in commands.network(LAB)
    assert "--ip=198.18.9.1" in commands.mirror(LAB, "image")
    assert {"--ip=198.18.9.11", "--memory=700m"} < set(commands.node(LAB, M1, "image"))


def test_down_finds_everything_and_only_the_loopback_is_opened():
    made = [
        commands.network(LAB),
        commands.node(LAB, M1, "image"),
        commands.mirror(LAB, "image"),
        commands.forward(LAB, 8080, M1, 80, "image"),
    ]
    label = commands.mine(LAB).replace("--filter=", "--")
    assert all(label in words for words in made)
    opened = [word for words in made for word in words if word.startswith(("--publ", "--listen"))]
    assert opened == ["--publish=127.0.0.1::5000", "--listen=127.0.0.1:8080"]


@pytest.mark.parametrize(
    ("changes", "named"),
    [
        ({}, []),
        ({"nodes": (replace(M1, image="bare"),)}, []),
        ({"nodes": (replace(M1, image="dnf"),)}, ["lab_image: dnf of m1"]),
        ({"private": IPv4Network("10.66.0.0/24")}, ["lab_private_subnet"]),
        ({"repository": True}, ["lab_repository"]),
    ],
)
def test_what_needs_virtual_machines(changes, named):
    assert commands.unsupported(replace(LAB, **changes)) == named


@pytest.mark.parametrize(
    ("info", "reason"),
    [
        ({"ServerVersion": "28", "OperatingSystem": "Docker Desktop"}, "WSL 2"),
        ({"ServerVersion": "28", "SecurityOptions": ["name=seccomp", "name=rootless"]}, "rootless"),
        ({"ServerVersion": "28", "SecurityOptions": ["name=userns"]}, "remaps users"),
        ({"host": {}, "store": {}}, "Podman"),
    ],
)
def test_an_unfit_docker_is_rejected_before_anything_is_made(tmp_path, monkeypatch, info, reason):
    monkeypatch.setattr(host, "resolv_conf", str)
    fake_docker(tmp_path, f"echo '{json.dumps(info)}'")
    with pytest.raises(LabError, match=reason):
        nodes.up(LAB)
    assert not LAB.state_dir.exists()


def test_an_ordinary_docker_is_fit():
    info = {"ServerVersion": "28", "OperatingSystem": "Fedora", "SecurityOptions": None}
    assert commands.unfit(info) == ""


@pytest.mark.parametrize(
    ("error", "remedy"),
    [("permission denied while trying to connect", "usermod"), ("Cannot connect", "systemctl")],
)
def test_a_docker_that_does_not_answer(tmp_path, error, remedy):
    fake_docker(tmp_path, f"echo {error} >&2; exit 1")
    with pytest.raises(LabError, match=remedy):
        client.check()


def test_without_docker_down_fails_only_if_there_is_a_lab():
    nodes.down(LAB)
    LAB.state_dir.mkdir(parents=True)
    with pytest.raises(LabError, match="no command 'docker'"):
        nodes.down(LAB)
    assert LAB.state_dir.exists()


def test_the_demos_images_are_the_stacks_own_defaults():
    """A stack that moves to another version takes the lab with it."""
    checked = 0
    for file in PROJECT.glob("inventory/lab*/group_vars/all/*.yml"):
        for name, value in yaml.safe_load(file.read_text()).items():
            if not name.endswith("_env"):
                continue
            defaults = (PROJECT / "stacks" / name.removesuffix("_env") / ".env").read_text()
            for key, reference in re.findall(r"'(\w+)': '{{ lab_mirror }}/(.*?)'", str(value)):
                image = images.UPSTREAM[reference]
                if (name, key) == ("edge_env", "PYTHON_IMAGE"):  # its DNS plugin holds it back
                    held = (PROJECT / ".python-version").read_text().strip()
                    image = re.sub(r":[\d.]+", f":{held}", image)
                assert f"{key}={image}\n" in defaults
                checked += 1
    assert checked
    definition = (PROJECT / "stacks/monsterstack/definition.yml").read_text()
    assert f"redis: {images.UPSTREAM['debian-redis:8.0']}\n" in definition


def test_both_sources_have_the_same_names():
    assert len(containers.named(images.UPSTREAM)) == len(images.UPSTREAM)


def test_an_image_without_a_public_twin_is_named():
    with pytest.raises(LabError, match="no public image for stand-in-grafana:1:"):
        images.check(["debian-python:3.13", "stand-in-grafana:1"])


def test_the_seed_gives_ops_its_own_files():
    packed = seed.archive({"etc/a": (b"1", 0o644), "home/ops/.ssh/authorized_keys": (b"2", 0o600)})
    with tarfile.open(fileobj=io.BytesIO(packed)) as archive:
        assert {one.name: (one.uid, one.mode) for one in archive} == {
            "home/ops/.ssh": (1000, 0o700),
            "etc/a": (0, 0o644),
            "home/ops/.ssh/authorized_keys": (1000, 0o600),
        }


def recording_docker(folder, **failures):
    """A `docker` that fails the given commands with a text. Returns a reader of its calls."""
    cases = "".join(f"{word}) echo '{text}' >&2; exit 1;; " for word, text in failures.items())
    fake_docker(folder, f'echo "$*" >>{folder}/calls; case $1 in {cases}esac; echo sha256:1')
    return lambda: (folder / "calls").read_text().splitlines()


TRAEFIK, MIRRORED = images.UPSTREAM["traefik:3.7"], "127.0.0.1:1/traefik:3.7"
NO_PLATFORM = f"image with reference {MIRRORED} was found but does not provide any platform"


@pytest.mark.parametrize("failures", [{}, {"pull": "no such host"}], ids=["online", "offline"])
def test_a_local_image_is_pulled_again(tmp_path, failures):
    calls = recording_docker(tmp_path, **failures)
    assert images.for_mirror("traefik:3.7") == TRAEFIK
    assert f"pull --quiet {TRAEFIK}" in calls()


def test_an_image_that_is_neither_local_nor_pulled_is_an_error(tmp_path):
    recording_docker(tmp_path, pull="no such host", image="No such image")
    with pytest.raises(LabError, match="no such host"):
        images.for_mirror("traefik:3.7")


def test_an_image_without_its_layers_is_copied_from_its_registry(tmp_path):
    calls = recording_docker(tmp_path, push=NO_PLATFORM)
    images.copy(TRAEFIK, MIRRORED)
    assert calls()[-2:] == [
        f"buildx imagetools create --tag={MIRRORED} {TRAEFIK}",
        f"image rm {MIRRORED}",
    ]


@pytest.mark.parametrize(
    ("failures", "named"),
    [
        ({"push": NO_PLATFORM, "buildx": "unknown command"}, "Install the buildx plugin"),
        ({"push": "connection refused"}, "connection refused"),
    ],
)
def test_a_failed_copy_leaves_no_tag(tmp_path, failures, named):
    calls = recording_docker(tmp_path, **failures)
    with pytest.raises(LabError, match=named):
        images.copy(TRAEFIK, MIRRORED)
    assert calls()[-1] == f"image rm {MIRRORED}"
