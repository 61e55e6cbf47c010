"""Automatic updates and patches. The real apt runs in a temporary directory."""

import configparser
import os
import shutil
import subprocess
from dataclasses import asdict

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import (
    auto_updates,
    patches,
    updates,
)
from tests.machines.packages import ENGINE, HELD, ORDINARY, repository_script
from tests.unit import status_sample
from tests.unit.machines import machine
from tests.unit.stand_ins import OURS, Stage, role

NIGHTLY = {"modes": ["nightly"], "installed": True, "scheduled": True}
BARE = {"modes": [], "installed": False, "scheduled": False}
# Each row has the mode, the host's state, and (work, packages, rejected).
PLANS = {
    "unprotected": ("unmanaged", BARE, (True, [], False)),
    "protected": ("unmanaged", BARE | {"modes": ["unmanaged"]}, (False, [], False)),
    "turned on": ("nightly", BARE, (True, ["unattended-upgrades"], False)),
    "on": ("nightly", NIGHTLY, (False, [], False)),
    "timer disabled": ("nightly", NIGHTLY | {"scheduled": False}, (True, [], False)),
    "turned off": ("never", NIGHTLY, (True, [], False)),
    "a boolean": (True, BARE, (False, [], True)),
    "unknown system": ("unmanaged", None, (False, [], False)),
    "turned on there": ("nightly", None, (False, [], True)),
}


@pytest.mark.parametrize(("mode", "state", "expected"), PLANS.values(), ids=PLANS)
def test_automatic_updates_are_planned_from_the_mode_and_the_hosts_state(mode, state, expected):
    plan = auto_updates.plan({"auto_updates": state, "os": {"package_manager": "apt"}}, mode)
    assert (plan.work, plan.packages, bool(plan.refusals)) == expected


@pytest.mark.parametrize(("mode", "kind"), [("unmanaged", "default"), ("nightly", "security")])
def test_dnf_keeps_the_hosts_own_settings(mode, kind):
    own = "[commands]\nupgrade_type = default\nreboot=when-needed\n[base]\nexcludepkgs = a,\n  b*\n"
    files = auto_updates.config_files("dnf", mode, lambda _path: own)
    assert auto_updates.config_files("dnf", mode, files.get) == files
    config = configparser.ConfigParser()
    config.read_string(files[auto_updates.DNF_CONFIG])
    assert {"a", "b*", "docker-ce", "containerd.io"} <= set(config["base"]["excludepkgs"].split())
    assert (config["commands"]["upgrade_type"], config["commands"]["reboot"]) == (kind, "never")


@pytest.mark.skipif(not shutil.which("apt-get"), reason="apt is not installed")
def test_apt_leaves_out_the_engine_and_held_packages(tmp_path, monkeypatch):
    subprocess.run(["sh", "-c", repository_script(tmp_path / "etc/apt")], check=True)
    for folder in ("var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
        (tmp_path / folder).mkdir(parents=True)
    entry = "Package: {}\nStatus: {} ok installed\nVersion: 1\nArchitecture: all\n\n"
    states = {ORDINARY: "install", ENGINE: "install", HELD: "hold"}
    (tmp_path / "status").write_text("".join(entry.format(*state) for state in states.items()))
    (tmp_path / "config").write_text(f'Dir "{tmp_path}"; Dir::State::status "{tmp_path}/status";\n')
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "config"))
    patches.Apt().refresh()
    pending = patches.Apt().pending()
    assert pending.packages == pending.security == [ORDINARY]
    assert (pending.engine, pending.held) == ([ENGINE], [HELD])
    (tmp_path / "etc/apt/sources.list").write_text(f"deb copy:{tmp_path}/gone ./\n")
    with pytest.raises(patches.PackageError, match="gone"):
        patches.Apt().refresh()


@pytest.mark.waits
@pytest.mark.skipif(not shutil.which("apt-get") or os.geteuid() != 0, reason="needs apt and root")
def test_a_patch_removes_old_kernels_and_its_downloads_only(tmp_path, monkeypatch):
    subprocess.run(["sh", "-c", repository_script(tmp_path / "etc/apt")], check=True)
    cache, dpkg = tmp_path / "var/cache/apt/archives", tmp_path / "var/lib/dpkg"
    for folder in (cache / "partial", dpkg, "var/lib/apt/lists/partial", "var/log/apt"):
        (tmp_path / folder).mkdir(parents=True)
    (cache / "theirs_1_all.deb").touch()
    # Each package's version is its position here.
    releases = ("1.0.0-1", "1.0.0-2", "1.0.0-3", os.uname().release, "98.0.0-1", "99.0.0-1")
    by_name, held, _old, running, _unbooted, newest = kernels = [
        f"linux-image-{release}" for release in releases
    ]
    names = [ORDINARY, "orphan", *kernels, "linux-headers-1.0.0-3"]
    with (dpkg / "status").open("w") as status, (dpkg / "../apt/extended_states").open("w") as auto:
        for version, name in enumerate(names):
            state = "hold" if name == held else "install"
            status.write(f"Package: {name}\nStatus: {state} ok installed\nVersion: {version}\n")
            status.write("Architecture: all\nMaintainer: test\nDescription: test\n\n")
            auto.write(f"Package: {name}\nAuto-Installed: {int(name != by_name)}\n\n")
    (tmp_path / "config").write_text(
        f'Dir "{tmp_path}"; Dir::State::status "{dpkg}/status";\n'
        f'DPkg::Options {{ "--root={tmp_path}"; "--log={tmp_path}/log"; }};\n'
        '#include "/etc/apt/apt.conf.d/01autoremove";\n'
    )
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "config"))
    patches.Apt().refresh()
    patches.Apt().download()
    assert len(list(cache.glob("*.deb"))) == 2
    patches.Apt().install()
    query = ["dpkg-query", f"--admindir={dpkg}", "--show", "--showformat=${Package} "]
    left = subprocess.check_output(query, text=True).split()
    assert set(left) == {ORDINARY, "orphan", by_name, held, running, newest}
    assert [file.name for file in cache.glob("*.deb")] == ["theirs_1_all.deb"]


def process(unit, path):
    return {
        "proc/7/cgroup": f"0::/system.slice/{unit}\n",
        "proc/7/maps": f"7f00-7f10 r-xp 00028000 fe:01 42    {path}\n",
    }


REBOOTS = {
    "flag": ({"run/reboot-required": ""}, True),
    "new kernel": ({"boot/vmlinuz-7": "", "proc/stat": "btime 1\n"}, True),
    "booted kernel": ({"boot/vmlinuz-7": "", "proc/stat": "btime 99999999999\n"}, False),
    "old library": (process("docker.service", "/usr/lib/libc.so.6 (deleted)"), True),
    "current library": (process("docker.service", "/usr/lib/libc.so.6"), False),
    "in a container": (process("docker-1a.scope", "/usr/lib/libc.so.6 (deleted)"), False),
    "generated code": (process("java.service", "/tmp/lib/jit (deleted)"), False),
}


@pytest.mark.parametrize(("files", "needed"), REBOOTS.values(), ids=REBOOTS)
def test_a_reboot_flag_a_new_kernel_or_a_replaced_library_needs_a_reboot(tmp_path, files, needed):
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert bool(patches.reboot_reason(tmp_path)) == needed


NODES = {
    "m1": patches.Pending(lists_days=0),
    "m2": patches.Pending(["ssl"], ["ssl"], lists_days=0),
    "m3": patches.Pending(reboot="of a test", lists_days=0),
    "m4": patches.Pending(engine=["runc"], held=["vim"], lists_days=30),
}


def test_only_security_updates_and_reboots_are_warnings():
    found = [(finding.where, finding.level) for finding in updates.findings(NODES)]
    assert found == [("m2", "warning"), ("m3", "warning"), *[("m4", "notice")] * 3]


@pytest.mark.extended
def test_only_nodes_with_updates_or_a_pending_reboot_are_patched(tmp_path):
    # The stand-in sees only arguments, so each node gets a timeout of its own.
    hosts = {name: {"docker_engine_lock_timeout": number} for number, name in enumerate(NODES)}
    responses = [
        (
            {"call": "download", "lock_timeout": number},
            {"pending": asdict(pending), "summary": ""},
        )
        for number, pending in enumerate(NODES.values())
    ]
    responses.append(({"call": "install"}, {"pending": asdict(NODES["m1"])}))
    (patch,) = role("node_turn", "do/patch.yml")
    done = Stage(tmp_path, {f"{OURS}._patches": responses}).play(
        [*role("docker_engine", "patches.yml"), patch | {"hosts": "docker_engine_changes"}],
        "--check",
        hosts=hosts,
    )
    assert done.code == 0, done.output
    patched = {call["host"] for call in done.of("_patches") if call["args"]["call"] == "install"}
    assert patched == {"m2", "m3"}


@pytest.mark.extended
def test_status_queries_updates_only_on_nodes_where_they_are_managed(tmp_path):
    answers = {
        f"{OURS}._swarm_info": [({}, status_sample.well())],
        f"{OURS}._patches": [
            ({"call": "list_pending"}, {"pending": asdict(NODES["m2"]), "summary": "<ssl>"})
        ],
    }
    hosts = {"m1": {}, "w1": {"docker_engine_security_updates": "nightly"}}
    done = Stage(tmp_path, answers).play("status.yml", "-e", f"page={tmp_path}/page", hosts=hosts)
    assert done.code == 0, done.output
    assert [call["host"] for call in done.of("_patches")] == ["w1"]
    assert ["w1", "<ssl>"] in [line.split() for line in done.output.splitlines()]
    assert "&lt;ssl&gt;" in (tmp_path / "page").read_text()


@pytest.mark.extended
def test_an_unmanaged_engine_is_only_excluded_from_automatic_updates(tmp_path):
    facts = machine("m1", "c1", daemon_json="{}", files={}, python_libraries={}, commands={})
    inputs = {"docker_engine_idle_timeout": 0, "docker_engine_firewall_data_port": 4789}
    plays = role("docker_engine", docker_engine_host=facts | {"auto_updates": BARE}, **inputs)
    done = Stage(tmp_path, {f"{OURS}._patches": [({}, {})]}).play(plays, "--check")
    assert done.code == 0, done.output
    (configured,) = done.of("_patches")
    assert configured["args"] == {"call": "configure_automatic", "mode": "unmanaged"}
    assert "changed=1 " in done.output
