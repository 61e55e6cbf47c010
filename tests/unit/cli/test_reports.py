"""status, releases and logs without a playbook, with the stand-ins of test_live.py."""

import base64
import dataclasses
import json
import os
import zlib
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from click.testing import CliRunner

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.node_program import PROGRAM
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import DEFAULT_HOST
from monsterstack.access import Access
from monsterstack.live import inventory, modules, vault_values
from monsterstack.main import application
from monsterstack.project import Project
from tests.unit import status_sample
from tests.unit.cli import test_live
from tests.unit.cli.test_main import write

project, engine, hosts = test_live.project, test_live.engine, test_live.hosts
LINE = "2026-01-01T00:00:00.123456789Z the key is {}\n"
READS = {"ca": "", "has_backups": False, "has_postgres": False, "has_updates": False}
MEMBER = {"status": {"members": []}, "lines": ["the member is well"]}
PROGRAMS = {
    "apt": "",
    "apt-get": "echo 'Inst curl [1] (2 Debian-Security:13/stable-security [amd64])'",
    "docker": f"case $* in ps*) echo c ;; *'pgcluster status') echo '{json.dumps(MEMBER)}' ;; esac",
    "swarm-backup": "echo no repository >&2; exit 1",
}


@pytest.fixture
def run(hosts, tmp_path, monkeypatch, capfd):
    """Run a command in this process. `playbook` says whether it would have started one."""
    same = {"stacks": ["shop"], "listed": ["shop", "edge"], "is_static": True, "status": READS}
    rows = [{**same, "host": dataclasses.asdict(host)} for host in hosts]
    monkeypatch.setattr(inventory, "_resolve", lambda *_: "\n".join(map(json.dumps, rows)))
    monkeypatch.setattr(modules, "NODE_CACHE", str(tmp_path / "node-cache"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))

    def run_command(line):
        started = []
        monkeypatch.setattr(os, "execve", lambda *_: started.append(True))
        code = CliRunner().invoke(application(), line, catch_exceptions=False).exit_code
        output, errors = capfd.readouterr()
        return SimpleNamespace(code=code, output=output, errors=errors, playbook=bool(started))

    return run_command


def serve_log(engine, word):
    line = test_live.frame(LINE.format(word).encode())
    engine.routes["/containers/c/logs"] = lambda request: request.wfile.write(line)


def test_logs_come_from_the_nodes_that_respond(run, engine):
    serve_log(engine, "site.yml")
    done = run("logs")
    assert (done.code, done.playbook) == (0, False)
    assert done.output.splitlines()[:2] == [
        "2026-01-01T00:00:00.123Z web.1 m1 | the key is site.yml",
        "Skipped, because they do not respond: w1.",
    ]
    assert "w1 is unreachable: No route to host" in done.errors
    assert json.loads(Path("artifacts/logs/result.json").read_text())["unreachable"] == ["w1"]


def test_a_wrong_service_fails_as_in_the_playbook(run, engine):
    engine.routes["/containers/json"] = []
    done = run("logs wbe")
    assert (done.code, done.playbook) == (2, False)
    assert "There is no service wbe" in done.output
    assert "monsterstack jobs" in done.output


def test_releases_lists_the_records(run, engine):
    record = {"stack": "shop", "number": 7, "tag": "2", "verdict": "converged", "images": {}}
    record |= {"when": "2026-01-01T00:00:00Z", "who": "ann"}
    spec = {"Labels": {"monsterstack.swarm.release": "7"}}
    spec["Data"] = base64.b64encode(json.dumps(record).encode()).decode()
    engine.routes["/configs"] = [{"Spec": spec}]
    assert run("releases").output.startswith("* 7: 2, converged")


def test_status_writes_its_page_and_its_result(run, monkeypatch):
    monkeypatch.setattr(modules, "run", lambda *_, **__: {**status_sample.well(), "drift": []})
    done = run("status")
    assert (done.code, done.playbook) == (0, False)
    assert str(Path("artifacts/status.html").absolute()) in done.output
    assert json.loads(Path("artifacts/status/result.json").read_text())["drift"] == []


def test_the_status_module_runs_without_ansible(run, hosts, tmp_path):  # noqa: ARG001
    result = modules.run(
        hosts[1], "_swarm_info", call="read", docker_host=f"unix://{tmp_path}/none"
    )
    assert (result["answers"], result["releases"]) == (False, {})


@pytest.fixture
def programs(engine, tmp_path, monkeypatch):
    """Give the node PROGRAMS, and point the modules' fixed paths at these and the test's engine."""
    for name, text in PROGRAMS.items():
        write(tmp_path / "bin" / name, f"#!/bin/sh\n{text}\n").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=os.pathsep)
    paths = {
        DEFAULT_HOST: f"unix://{engine.server_address}",
        PROGRAM: f"{tmp_path}/bin/swarm-backup",
        "/usr/bin/{name}": f"{tmp_path}/bin/{{name}}",
    }
    real = modules._archive

    def archive(module):
        sources = zlib.decompress(base64.b64decode(real(module))).decode()
        for path, own in paths.items():
            sources = sources.replace(path, own)
        return base64.b64encode(zlib.compress(sources.encode())).decode()

    monkeypatch.setattr(modules, "_archive", archive)


@pytest.mark.usefixtures("programs")
def test_status_runs_each_of_its_modules_without_ansible(run, engine, monkeypatch):
    for part in ("has_backups", "has_postgres", "has_updates"):
        monkeypatch.setitem(READS, part, True)
    engine.routes |= {
        "/info": {"Swarm": {"NodeID": "n", "ControlAvailable": True}, "DockerRootDir": "/"},
        "/swarm": {"CreatedAt": "2026-01-01T00:00:00Z"},
        "/networks": [],
    }
    # Unlike the live commands, a module negotiates the API's version.
    engine.routes |= {f"/v1.41{path}": route for path, route in engine.routes.items()}
    engine.routes["/_ping"] = "OK"
    results, real = {}, modules.run
    monkeypatch.setattr(
        modules, "run", lambda *args, **more: results.setdefault(args[1], real(*args, **more))
    )
    done = run("status")
    assert (done.code, done.playbook) == (0, False), results
    swarm, backups = results["_swarm_info"], results["_volume_backup_info"]
    assert [service["full_name"] for service in swarm["services"]] == ["shop_web"]
    assert (swarm["drift"], swarm["routes"], swarm["warnings"]) == ([], [], [])
    assert (list(backups["updated"]), backups["error"]) == (["shop_web"], "no repository")
    assert results["_patches"]["pending"]["security"] == ["curl"]
    assert "the backups cannot be listed: no repository" in done.output
    assert "the member is well" in done.output
    assert results["_patches"]["summary"] in done.output


@pytest.mark.parametrize(
    "line",
    ["logs -v", "logs -K", "logs -e a=b", "logs -s blog", "logs --since never", "status --newer"],
)
def test_the_playbook_takes_what_is_unusual(run, line):
    done = run(line)
    assert (done.playbook, done.output) == (True, "")


def test_the_playbook_takes_over_after_a_rejected_login(run, tmp_path):
    write(tmp_path / "ssh", "#!/bin/sh\necho Host key verification failed. >&2; exit 255")
    assert run("releases").playbook


@pytest.mark.waits
@pytest.mark.parametrize("word", ["t0ps3cret", "public"])
def test_a_value_from_a_vault_is_left_to_the_playbooks_mask(run, engine, project, word):
    vault = VaultLib().encrypt("vault_token: t0ps3cret", VaultSecret(b"sesame"))
    write(project / "inventory/group_vars/all/vault.yml", vault.decode())
    write(project / "password", "sesame")
    write(project / "ansible.cfg", "[defaults]\ninventory=inventory\nvault_password_file=password")
    serve_log(engine, word)
    done = run("logs")
    assert (done.playbook, word in done.output) == (word != "public", word == "public")


def test_each_vault_file_counts_but_not_its_notes():
    text = b"a: {b: [first]}\n---\na: second\nshop_env_notes: [NAME]\nc: 1\na: third\n"
    assert set(vault_values._secrets(text)) == {"first", "second", "third"}


@pytest.mark.extended
def test_a_new_private_ca_replaces_the_cached_one(project, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    write(project / "inventory/group_vars/all.yml", "credentials_dir: keys")
    first = inventory.Inventory.load(Project.find(), Access(), with_status=True)
    assert (first.status["m1"].ca, first.cache.exists()) == ("", True)
    write(project / "keys/edge_ca.key", "key")
    write(project / "keys/edge_ca.pem", "new")
    assert inventory.Inventory.load(Project.find(), Access(), True).status["m1"].ca == "new"
