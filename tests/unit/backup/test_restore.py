"""What restore.yml decides on the controller: its own plays, run here on empty machines."""

import json
import os
import re
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import age
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive import (
    names_in,
    seal,
)
from ansible_collections.monsterstack.swarm.tests.unit.earlier_archives import EARLIER
from ansible_collections.monsterstack.swarm.tests.unit.machines import machine
from tests.unit.playing import PROJECT, ansible_playbook

IDENTITY = age.make_identity()

MANIFEST = {
    "format": 1,
    "cluster_id": "p1vvc7w5hfcbwoqaqb3lnwvon",
    "copied_from": "m1",
    "state_file": "m1/swarm.tar",
    "nodes": [],
}


def volume(name: str) -> dict[str, Any]:
    return {"name": name, "hostname": "w1", "labels": {}, "file": f"w1/{name}.tar", "bytes": 1}


def archive(folder: Path, name: str, with_credentials: bool = True) -> Path:
    """A pair of files as backup.yml makes it."""
    stack, _dash, at = name.rpartition("-")
    source = folder / "source"
    for kind in ["cluster", "credentials"] if with_credentials else ["cluster"]:
        (source / kind).mkdir(parents=True, exist_ok=True)
        (source / kind / "redis_password").write_text(f"of {name}\n")
        given = MANIFEST | {"stack": stack, "at": at, "volumes": [volume(f"{stack}_data")]}
        names = names_in(source / kind)
        seal(folder / f"{name}.{kind}", source / kind, names, [IDENTITY.to_public()], given)
    return folder / f"{name}.cluster"


class Controller:
    """A folder with an inventory of one manager and the identity."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.credentials = folder / "inventory/credentials/mine"
        self.credentials.mkdir(parents=True)
        (self.credentials / "backup_identity").write_text(f"{IDENTITY}\n")
        self.inventory = folder / "inventory/mine/hosts.json"
        self.inventory.parent.mkdir()
        self.inventory.write_text(
            json.dumps(
                {
                    "managers": {
                        "hosts": {"m1": {"preflight_host": machine("m1", engine="absent")}}
                    },
                    "workers": {
                        "hosts": {"w1": {"preflight_host": machine("w1", engine="absent")}}
                    },
                }
            )
        )

    def restore(
        self, *archives: Path, words: Sequence[str] = ()
    ) -> subprocess.CompletedProcess[str]:
        """The plays before the first host is touched, without the preflight between them."""
        plays = [
            play
            for play in yaml.safe_load((PROJECT / "playbooks/restore.yml").read_text())
            if play["name"] in ("Open the archive", "Plan the restore")
        ]
        assert len(plays) == 2
        for play in plays:
            play["vars_files"] = [str(PROJECT / "playbooks/vars/common.yml")]
            here = {"stacks_dir": str(PROJECT / "stacks"), "ansible_connection": "local"}
            play["vars"] = {**play.get("vars", {}), **here}
        given = [f"archive={','.join(str(one) for one in archives)}", *words]
        return self.play(plays, *(option for word in given for option in ("-e", word)))

    def applied(self, hosts: dict[str, dict[str, Any]], **plan: Any) -> list[tuple[str, set[str]]]:
        """The roles of the play that changes hosts, in order, each with its hosts.

        What they would do is left out, when and for whom they do it is the playbook's own.
        """
        (play,) = (
            play
            for play in yaml.safe_load((PROJECT / "playbooks/restore.yml").read_text())
            if play["name"].startswith("Install the engines")
        )
        steps = [
            {
                "name": role["role"].rpartition(".")[2],
                "when": role.get("when", role.get("guard_cluster", "{{ true }}").strip("{ }")),
                "ansible.builtin.debug": {"msg": "done"},
            }
            for role in play["roles"]
        ]
        play = {key: play[key] for key in ("name", "hosts", "gather_facts")} | {"tasks": steps}
        given = {
            name: {"preflight_host": facts, "archive_plan": {"volumes": {}, **plan}}
            for name, facts in hosts.items()
        }
        self.inventory.write_text(json.dumps({"managers": {"hosts": given}}))
        done = self.play([play])
        assert done.returncode == 0, done.stdout
        found: list[tuple[str, set[str]]] = []
        for line in done.stdout.splitlines():
            if title := re.match(r"TASK \[(.*)\]", line):
                found.append((title[1], set()))
            elif host := re.match(r"ok: \[(.*?)\]", line):
                found[-1][1].add(host[1])
        return [(name, there) for name, there in found if there]

    def play(self, plays: list[dict[str, Any]], *words: str) -> subprocess.CompletedProcess[str]:
        (self.folder / "play.yml").write_text(json.dumps(plays))
        return self.run(self.folder / "play.yml", *words)

    def run(self, playbook: Path, *words: str) -> subprocess.CompletedProcess[str]:
        return ansible_playbook("-i", self.inventory, playbook, *words, timeout=90)


@pytest.fixture
def controller(tmp_path: Path) -> Controller:
    return Controller(tmp_path)


def test_archives_of_several_stacks_are_opened(controller: Controller, tmp_path: Path) -> None:
    """With the newest credentials: the folder has none. A path is from the working directory."""
    mine = archive(tmp_path, "monsterstack-20260101T000000Z")
    shop = archive(tmp_path, "shop-20260102T000000Z")
    done = controller.restore(mine, Path(os.path.relpath(shop, PROJECT)))
    assert done.returncode == 0, done.stdout
    assert f"w1 gets the volume monsterstack_data from {mine.name}." in done.stdout
    assert f"w1 gets the volume shop_data from {shop.name}." in done.stdout
    assert f"m1 gets the state of m1 from {shop.name}" in done.stdout
    assert (controller.credentials / "redis_password").read_text() == "of shop-20260102T000000Z\n"
    # Nothing lies open while somebody reads a refusal.
    assert not (tmp_path / "inventory/backups/mine/.restored").exists()


def test_the_backup_identity_can_be_read_from_another_path(
    controller: Controller, tmp_path: Path
) -> None:
    """And the key of earlier versions lies beside the credentials that are to come."""
    mine = archive(tmp_path, "monsterstack-20260101T000000Z")
    (controller.credentials / "backup_identity").rename(tmp_path / "mine.txt")
    (controller.credentials / "backup_key").write_text("key\n")
    refused = controller.restore(mine)
    assert refused.returncode != 0, refused.stdout
    assert "set its path in backup_identity_file" in " ".join(refused.stdout.split())
    done = controller.restore(mine, words=[f"backup_identity_file={tmp_path / 'mine.txt'}"])
    assert done.returncode == 0, done.stdout
    restored = (controller.credentials / "redis_password").read_text()
    assert restored == "of monsterstack-20260101T000000Z\n"


def test_an_archive_of_an_earlier_version_is_opened(controller: Controller, tmp_path: Path) -> None:
    """With the key that it was made with; it is another stack's."""
    (controller.credentials / "backup_key").write_text("key\n")
    earlier = tmp_path / "shop-20260101T000000Z.cluster"
    earlier.write_bytes(EARLIER)
    done = controller.restore(earlier)
    assert done.returncode != 0, done.stdout
    assert "is of the stack shop: add -e stack=shop" in done.stdout


@pytest.mark.parametrize("word", ["force=true", "without=blog"])
def test_starting_a_stack_empty_needs_the_without_variable_and_not_force(
    word: str, controller: Controller, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """`force` is for refusals of hosts and places, and this playbook hands it on to all of them."""
    monkeypatch.setitem(MANIFEST, "stacks", {"blog": ["blog_data"]})
    done = controller.restore(archive(tmp_path, "monsterstack-20260101T000000Z"), words=[word])
    assert (done.returncode == 0) == (word == "without=blog"), done.stdout
    said = " ".join(done.stdout.split())
    assert ("begin empty with -e without=blog" in said) == (word == "force=true")
    assert ("it begins without blog_data" in said) == (word == "without=blog")


def test_existing_credentials_are_kept_and_the_unused_archive_is_reported(
    controller: Controller, tmp_path: Path
) -> None:
    mine = archive(tmp_path, "monsterstack-20260101T000000Z")
    (controller.credentials / "id_salt").write_text("mine")
    done = controller.restore(mine)
    assert done.returncode == 0, done.stdout
    assert f"{mine.with_suffix('.credentials')} is not used" in done.stdout
    assert f"{controller.credentials} holds id_salt already" in done.stdout
    assert not (controller.credentials / "redis_password").exists()


def test_a_missing_credentials_archive_is_reported(controller: Controller, tmp_path: Path) -> None:
    mine = archive(tmp_path, "monsterstack-20260101T000000Z", with_credentials=False)
    done = controller.restore(mine)
    assert done.returncode == 0, done.stdout
    assert f"{mine.with_suffix('.credentials')} is not used: there is no such file" in done.stdout


def test_another_stacks_archive_alone_is_rejected(controller: Controller, tmp_path: Path) -> None:
    """Before its credentials are put anywhere."""
    done = controller.restore(archive(tmp_path, "shop-20260102T000000Z"))
    assert done.returncode != 0, done.stdout
    assert "is of the stack shop: add -e stack=shop" in done.stdout
    assert not (controller.credentials / "redis_password").exists()


def test_a_missing_or_misnamed_archive_is_rejected(controller: Controller, tmp_path: Path) -> None:
    there = archive(tmp_path, "monsterstack-20260101T000000Z")
    done = controller.restore(there, tmp_path / "away.cluster", there.with_suffix(".credentials"))
    assert done.returncode != 0, done.stdout
    assert f"There is no archive {tmp_path / 'away.cluster'}." in done.stdout
    other = there.with_suffix(".credentials")
    assert f"{other} is not an archive: its name does not end in .cluster." in done.stdout


def test_a_resumed_restore_leaves_running_cluster_engines_unchanged(controller: Controller) -> None:
    """They are site.yml's, which empties nodes first; here only those that are new or stopped."""
    hosts = {
        "m1": machine("m1", "A"),
        "m2": machine("m2"),
        "m3": machine("m3", engine="absent"),
        "m4": machine("m4", "A", engine="stopped"),
    }
    first, second, *_rest = controller.applied(hosts, resumed=True, force=False, target="m1")
    assert first == ("guard", set(hosts)), "the cluster that is there already is locked"
    assert second == ("docker_engine", {"m2", "m3", "m4"})


def test_a_new_restore_sets_up_the_engine_on_every_host(controller: Controller) -> None:
    hosts = {"m1": machine("m1", engine="absent"), "m2": machine("m2")}
    first, *_rest = controller.applied(hosts, resumed=False, force=True, target="m1")
    assert first == ("docker_engine", {"m1", "m2"})


# Each row: a word, whether restore.yml takes it.
WORDS = {"data=lost": False, "aside=true": True, "without=blog": True}


@pytest.mark.parametrize(("word", "taken"), WORDS.items(), ids=WORDS)
def test_a_restore_accepts_aside_and_without_but_rejects_data_lost(
    word: str, taken: bool, controller: Controller, tmp_path: Path
) -> None:
    """Judged before a host is looked at: site.yml, which comes last, would give the data away."""
    mine = archive(tmp_path, "monsterstack-20260101T000000Z")
    words = ("-e", f"archive={mine}", "-e", word)
    m1, w1 = (
        {"hosts": {name: {"ansible_host": f"192.0.2.{at}", "ansible_connection": "nowhere"}}}
        for at, name in enumerate(("m1", "w1"), 1)
    )
    controller.inventory.write_text(json.dumps({"managers": m1, "workers": w1}))
    done = controller.run(PROJECT / "playbooks/restore.yml", *words, "--check")
    assert done.returncode != 0, done.stdout
    assert ("data: this extra variable is not read by restore.yml" in done.stdout) == (not taken), (
        done.stdout
    )
    assert ("PLAY [Gather facts and plan the run]" in done.stdout) == taken, done.stdout


def test_a_restore_sets_an_engine_up_as_a_first_run_does() -> None:
    """A cluster takes its MTU from its engines, so site.yml would not correct it afterwards."""
    first, restored = (
        {name: value for name, value in role.items() if name.startswith("docker_engine_")}
        for playbook in ("site.yml", "restore.yml")
        for play in yaml.safe_load((PROJECT / "playbooks" / playbook).read_text())
        for role in play.get("roles", ())
        if role["role"] == "monsterstack.swarm.docker_engine"
    )
    # No rule may block a restore.
    assert restored == {**first, "docker_engine_ports_required": False}


def test_credentials_are_restored_into_a_folder_that_ignores_itself(controller, tmp_path):
    (tmp_path / "source/credentials").mkdir(parents=True)
    (tmp_path / "source/credentials/.gitignore").write_text("archived\n")
    (controller.credentials / ".gitignore").write_text("*\n")
    done = controller.restore(archive(tmp_path, "monsterstack-20260101T000000Z"))
    assert done.returncode == 0, done.stdout
    assert (controller.credentials / "redis_password").exists()
    assert (controller.credentials / ".gitignore").read_text() == "*\n"
