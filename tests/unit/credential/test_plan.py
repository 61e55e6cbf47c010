"""A controller is replaceable: what it lacks is refused, given, kept or made, never in silence.

The preflight's own task runs here in a real playbook, on what host_info said of a running manager.
"""

import datetime
import json
import re
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.credential import (
    plan as credentials,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import objects
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.calls.renewed_secrets import renew
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.credential_migration import (
    listed,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.secret_values import (
    htpasswd,
)
from tests.unit.playing import PROJECT, ansible_playbook

CLUSTER = "p1vvc7w5hfcbwoqaqb3lnwvon"
KEY = "0123456789abcdef" * 4
# What the first controller has; nothing looks into the PEM here.
FILES = {
    "secret_key": KEY,
    "registry_password": "registry-login-of-the-test",
    "registry_ca.key": "CA KEY",
    "registry_ca.pem": "CA",
    "registry.key": "KEY",
    "registry.pem": "CERTIFICATE",
    "redis_password": "redis-login-of-the-test",
    "id_salt": "salt-of-the-test",
}
# Of them those that are the stack's own: their files begin with its name.
OWN = ("redis_password", "id_salt")
VALUES = {
    "secret_key": KEY,
    "registry_password": FILES["registry_password"],
    "registry_ca_key": "CA KEY",
    "registry_ca_certificate": "CA",
    "registry_key": "KEY",
    "registry_certificate": "CERTIFICATE",
    "monsterstack_secrets": {
        "redis_password": FILES["redis_password"],
        "id_salt": FILES["id_salt"],
    },
}
SALT = objects.full_name("monsterstack", "id_salt", KEY, FILES["id_salt"])
PASSWORD = objects.full_name("monsterstack", "redis_password", KEY, FILES["redis_password"])
LINE = htpasswd("swarm", FILES["registry_password"], KEY + "registry.swarm.internal")
# As host_info listed the services of a cluster, with names made of the values above.
STACKS = {
    "monsterstack": {
        "services": {
            "frontend": {"secrets": [SALT, PASSWORD]},
            "imagebackend": {"secrets": []},
            "redis": {"secrets": ["monsterstack_redis_acl_0e3d450390bb", PASSWORD]},
        }
    },
    "registry": {
        "services": {
            "registry": {
                "secrets": [
                    "registry_certificate_adc8adcddb8f",
                    objects.full_name("registry", "htpasswd", KEY, LINE),
                    objects.full_name("registry", "key", KEY, FILES["registry.key"] + "\n"),
                ]
            }
        }
    },
}


def preflight_task() -> dict[str, Any]:
    """The step of the role preflight as it runs."""
    file = str(PROJECT / "roles/preflight/tasks/steps.yml")
    return {"ansible.builtin.import_tasks": file, "vars": {"__preflight_steps": ["credentials"]}}


ROTATE = "ansible-playbook playbooks/rotate_secrets.yml"


class Controller:
    """A folder with an inventory of one manager."""

    def __init__(self, folder: Path, source: str = "inventory/mine/hosts.json") -> None:
        self.folder, self.source = folder, folder / source
        self.source.parent.mkdir(parents=True)
        self.credentials = folder / "inventory/credentials/mine"

    def file(self, name: str) -> Path:
        whole = name.removesuffix(".previous")
        return self.credentials / (f"monsterstack.{name}" if whole in OWN else name)

    def put(self, folder: Path | None = None, leave_out: tuple[str, ...] = (), **more: str) -> None:
        """The credentials; in another folder as earlier versions named them."""
        (folder or self.credentials).mkdir(parents=True)
        for name, text in {**FILES, **more}.items():
            if name not in leave_out:
                (folder / name if folder else self.file(name)).write_text(f"{text}\n")

    def run(
        self,
        *words: str,
        exists: bool = True,
        stacks: Any = None,
        given: Any = None,
        secrets: Any = (),
        ending: bool = False,
        stack: str = "monsterstack",
        stacks_dir: Path = PROJECT / "stacks",
        edge: Any = None,
    ) -> subprocess.CompletedProcess[str]:
        variables = {
            "ansible_connection": "local",
            "preflight_host": {
                "stacks": STACKS if stacks is None else stacks,
                "secrets": list(secrets),
                **({"edge": edge} if edge else {}),
            },
            "preflight_plan": {
                "exists": exists,
                "cluster_id": CLUSTER if exists else None,
                "primary": "m1",
            },
            **(given or {}),
        }
        self.source.write_text(json.dumps({"managers": {"hosts": {"m1": variables}}}))
        names = "{{ __stack_secrets | monsterstack.swarm._secret_names(__stack, __secret_key) }}"
        tasks = [
            preflight_task(),
            {"ansible.builtin.debug": {"msg": "names={{ __names | combine(__kept) }}"}},
            {"ansible.builtin.debug": {"msg": "folder={{ credentials_folder }}"}},
        ]
        play = {
            "hosts": "managers",
            "gather_facts": False,
            "vars_files": [str(PROJECT / "playbooks/vars/common.yml")],
            "vars": {
                "__kept": "{{ lookup('monsterstack.swarm._context', 'kept_secrets') }}",
                "preflight_restore": False,
                "preflight_credentials": not ending,
                "preflight_ending": ending,
                "__names": names,
                "stacks_dir": str(stacks_dir),
                "stack": stack,
            },
            "tasks": tasks,
        }
        (self.folder / "play.yml").write_text(json.dumps([play]))
        return ansible_playbook("-i", self.source, self.folder / "play.yml", *words, timeout=90)


@pytest.fixture
def controller(tmp_path: Path) -> Controller:
    return Controller(tmp_path)


def words_of(done: subprocess.CompletedProcess[str]) -> str:
    return " ".join(done.stdout.replace("''", "'").split())


def test_a_controller_without_credentials_is_rejected_and_creates_none(
    controller: Controller,
) -> None:
    done = controller.run()
    said = words_of(done)
    assert done.returncode == 2, done.stdout
    assert f"the cluster {CLUSTER} exists" in said
    for name in FILES:
        assert name in said.split("Nothing was changed", maxsplit=1)[0]
    for way in ("1. Bring the folder", "2. Give each value", "3. If they are permanently lost"):
        assert way in said
    for variable in ("registry_ca_certificate", "secret_key", "monsterstack_secrets.id_salt"):
        assert variable in said
    assert "-e new_credentials=true" in said
    assert not controller.credentials.parent.exists()


def test_a_controller_with_the_credentials_folder_is_accepted(controller: Controller) -> None:
    controller.put()
    done = controller.run()
    assert done.returncode == 0, done.stdout
    assert PASSWORD in done.stdout
    assert SALT in done.stdout
    assert (controller.credentials / "cluster_id").read_text().strip() == CLUSTER


def test_credential_files_with_legacy_names_are_still_used(controller: Controller) -> None:
    """Another name must not make another password: the services would restart, and a database
    would not take it."""
    controller.put(controller.credentials)
    done = controller.run()
    assert done.returncode == 0, done.stdout
    assert PASSWORD in done.stdout
    assert SALT in done.stdout
    made = {file.name for file in controller.credentials.iterdir()}
    assert made == {*FILES, "cluster_id", "cluster_hosts"}


# Each row: a credential, the files of the folder, whether the stack shop is an instance of another.
PLACES: dict[str, tuple[str, list[str], bool, str]] = {
    "a new one": ("db", [], False, "shop.db"),
    "another stack's": ("db", ["blog.db"], False, "shop.db"),
    "of an earlier version": ("db", ["db"], False, "db"),
    "of an earlier version, and a newer one": ("db", ["db", "shop.db"], False, "shop.db"),
    "of an instance": ("db", ["db"], True, "shop.db"),
    "the cluster's": ("secret_key", [], False, "secret_key"),
    "an outgoing one": ("db.previous", ["shop.db"], False, "shop.db.previous"),
    "an outgoing one of an earlier version": ("db.previous", ["db"], False, "db.previous"),
}


@pytest.mark.parametrize(("name", "files", "instance", "place"), PLACES.values(), ids=PLACES)
def test_each_stack_has_its_own_credentials(
    name: str, files: list[str], instance: bool, place: str, tmp_path: Path
) -> None:
    """Two stacks never share a credential file, so a rotation in one cannot break the other."""
    for file in files:
        (tmp_path / file).write_text("x\n")
    here = listed(tmp_path, "shop", instance)
    assert here.file(name) == place
    assert (name in here.files) == (place in files)


@pytest.mark.extended
def test_an_unfinished_rotation_is_reported_with_the_resume_command(controller: Controller) -> None:
    """The old password stays valid until the rotation ends, so every run reports it."""
    controller.put()
    controller.file("redis_password.previous").write_text("the one before\n")
    done = controller.run()
    assert done.returncode == 0, done.stdout
    said = words_of(done)
    assert "the old value of redis_password is still valid" in said
    assert f"({controller.credentials}/monsterstack.redis_password.previous)" in said
    assert f"To resume, run: {ROTATE}" in said


def rotate(
    folder: Path, *options: str, unknown: Sequence[str] = (), **given: str
) -> subprocess.CompletedProcess[str]:
    """The tasks of rotate_secrets.yml that make new values, for p and q of the stack shop.

    `given` are those that the inventory gives, `unknown` the images that would be others."""
    # `__inputs` are given here.
    tasks = yaml.safe_load((PROJECT / "playbooks/tasks/new_values.yml").read_text())
    known = {
        "credentials_folder": str(folder),
        "__stack": "shop",
        "__instance": False,
        "__inputs": {"unknown": unknown, "renewable": ["p", "q"], "given_secrets": list(given)},
        "__stack_running": {"running": {name: {} for name in unknown}},
        "__force": False,
    }
    play = {"hosts": "m1", "gather_facts": False, "vars": known, "tasks": tasks}
    file = folder.with_suffix(".json")
    file.write_text(json.dumps([play]))
    return ansible_playbook("-i", "m1,", "-c", "local", file, *options)


def test_a_rotation_prints_how_to_resume_before_it_changes_anything(tmp_path: Path) -> None:
    """Its own failure is Ansible's and says nothing of both values being right."""
    folder = tmp_path / "kept"
    (folder / "p.previous").mkdir(parents=True)  # so that the first look at a value fails
    for name in ("p", "q"):
        (folder / name).write_text(f"{name} before\n")
    done = rotate(folder, "-vvv")
    assert done.returncode == 2, done.stdout
    said = words_of(done).partition("fatal: ")[0]
    assert "The old value of p, q stays valid" in said
    assert f"resume with: {ROTATE} -i m1," in said
    assert (folder / "p").read_text() == "p before\n"


def test_a_rotation_writes_nothing_if_its_release_would_be_rejected(tmp_path: Path) -> None:
    """A rotation needs a release. It checks the images first, so that it cannot stop halfway."""
    (tmp_path / "p").write_text("before\n")
    done = rotate(tmp_path, unknown=["web"])
    assert done.returncode == 2, done.stdout
    assert "web: what runs is not the image that the stack's files" in words_of(done)
    assert [path.name for path in tmp_path.iterdir()] == ["p"]


# Each row: what is in the folder; of p, whether its value is a new one afterwards, and what is in
# p.previous. An interrupted run may have left any of the first three.
ROTATIONS: dict[str, tuple[dict[str, str], bool, str]] = {
    "the first run": ({"p": "a\n"}, True, "a\n"),
    "the old value was put aside": ({"p": "a\n", "p.previous": "a\n"}, True, "a\n"),
    "the new value was written": ({"p": "b\n", "p.previous": "a\n"}, False, "a\n"),
    "one was being written": ({"p": "a\n", ".p.previous.part": "x"}, True, "a\n"),
}


@pytest.mark.parametrize(("files", "renewed", "aside"), ROTATIONS.values(), ids=ROTATIONS)
def test_an_interrupted_rotation_resumes(
    tmp_path: Path, files: dict[str, str], renewed: bool, aside: str
) -> None:
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    renew(tmp_path, ["p"])
    value = (tmp_path / "p").read_text()
    assert (value != files["p"]) == renewed
    assert not renewed or re.fullmatch(r"[A-Za-z0-9]{32}\n", value)
    assert (tmp_path / "p.previous").read_text() == aside
    assert {file.name for file in tmp_path.iterdir()} == {"p", "p.previous"}
    written = [
        name for name in ("p", "p.previous") if (tmp_path / name).read_text() != files.get(name)
    ]
    assert {(tmp_path / name).stat().st_mode & 0o777 for name in written} <= {0o600}
    assert not renew(tmp_path, ["p"]), "a second time there is nothing to do"


# Each row: the files, what the inventory gives, options, and what is said.
UNTOUCHED: dict[str, tuple[list[str], dict[str, str], list[str], str]] = {
    "a dry run": (["p", "q"], {}, ["--check"], "The old value of p, q stays valid"),
    "all are the inventory's": (
        [], {"p": "x", "q": "x"}, [], "has no secret that this playbook could"
    ),
    "one was never made": (["p"], {}, [], "/kept/shop.q is not there: run site.yml first."),
}  # fmt: skip


@pytest.mark.parametrize(("files", "given", "options", "told"), UNTOUCHED.values(), ids=UNTOUCHED)
def test_a_rejected_rotation_or_a_dry_run_writes_nothing(
    tmp_path: Path, files: list[str], given: dict[str, str], options: list[str], told: str
) -> None:
    folder = tmp_path / "kept"
    folder.mkdir()
    for name in files:
        (folder / name).write_text("before\n")
    done = rotate(folder, *options, **given)
    assert done.returncode == (0 if options else 2), done.stdout
    assert told in words_of(done)
    assert {file.name: file.read_text() for file in folder.iterdir()} == dict.fromkeys(
        files, "before\n"
    )


def test_credentials_from_the_inventory_need_no_folder(controller: Controller) -> None:
    done = controller.run(given=VALUES)
    assert done.returncode == 0, done.stdout
    assert PASSWORD in done.stdout
    assert SALT in done.stdout
    assert not controller.credentials.parent.exists()


def test_new_credentials_keep_immutable_secrets(controller: Controller) -> None:
    done = controller.run("-e", "new_credentials=true")
    assert done.returncode == 0, done.stdout
    assert SALT in done.stdout  # kept by the name that it has, its value is not here
    assert PASSWORD not in done.stdout
    made = {file.name for file in controller.credentials.iterdir()}
    assert "monsterstack.redis_password" in made
    assert "monsterstack.id_salt" not in made


def test_a_salt_that_the_controller_lacks_is_kept_and_not_regenerated(
    controller: Controller,
) -> None:
    controller.put(leave_out=("id_salt",))
    done = controller.run()
    assert done.returncode == 0, done.stdout
    assert SALT in done.stdout
    assert not controller.file("id_salt").exists()


def test_a_different_salt_gets_a_warning_and_is_not_deployed(controller: Controller) -> None:
    controller.put(id_salt="a-second-salt")
    done = controller.run()
    assert done.returncode == 0, done.stdout
    assert "[WARNING]: id_salt: what is here gives another name" in words_of(done)
    assert f"'id_salt': '{SALT}'" in words_of(done)


def test_an_outdated_service_password_is_rejected_even_with_force(controller: Controller) -> None:
    controller.put(redis_password="older")
    for force in ("false", "true"):
        done = controller.run("-e", f"force={force}")
        assert done.returncode == 2, done.stdout
        assert "redis_password is not what the services of monsterstack use" in words_of(done)
    # rotate_secrets.yml was interrupted here: it goes on.
    controller.file("redis_password.previous").write_text("x\n")
    assert controller.run().returncode == 0


@pytest.mark.extended
def test_an_outdated_registry_password_is_rejected(controller: Controller) -> None:
    """Deploying an outdated registry password would lock out the other controllers."""
    controller.put(registry_password="older")
    done = controller.run()
    assert done.returncode == 2, done.stdout
    assert "registry_password is not what the cluster's registry expects" in words_of(done)
    assert "-e new_credentials=true hands it to the registry" in words_of(done)
    assert controller.run("-e", "new_credentials=true").returncode == 0
    # The inventory is where it may be changed.
    assert controller.run(given={"registry_password": "another"}).returncode == 0


@pytest.mark.parametrize("cost", [10, 4], ids=["made by version 1", "current"])
@pytest.mark.extended
def test_a_generated_registry_password_is_accepted_at_either_cost(
    controller: Controller, cost: int
) -> None:
    password = "q7LkV2xBn9RtM4cZe8WdH3sYa6PfJ1uG"
    line = htpasswd("swarm", password, KEY + "registry.swarm.internal", cost)
    secrets = [objects.full_name("registry", "htpasswd", KEY, line)]
    controller.put(registry_password=password)
    stacks = {**STACKS, "registry": {"services": {"registry": {"secrets": secrets}}}}
    done = controller.run(stacks=stacks)
    assert done.returncode == 0, done.stdout


# The edge of a cluster whose certificates come from its own CA, and secrets that it uses with ACME.
EDGE = {
    **STACKS,
    "edge": {"services": {"files": {"secrets": ["edge_certificates_7c1e4f0ab2d3"]}}},
}
IDLE = ["edge_names_0f3b1c2d4e5f", "edge_peers_1a2b3c4d5e6f", "edge_dns_token_2b3c4d5e6f70"]
NAMED = {"edge_names": ["shop.example.com"]}
EDGE_CA = certificates.make_ca("CA of a test", datetime.datetime.now(datetime.UTC))


@pytest.mark.extended
def test_every_controller_derives_the_same_edge_secrets(tmp_path: Path) -> None:
    """A controller without a credentials folder deploys no new certificate or password."""
    given = {**VALUES, **NAMED, "edge_ca_key": EDGE_CA.key}
    given["edge_ca_certificate"] = EDGE_CA.certificate
    names = []
    for one in ("a", "b"):
        controller = Controller(tmp_path / one)
        done = controller.run(stacks=EDGE, secrets=IDLE, given=given, stack="edge")
        assert done.returncode == 0, done.stdout
        names.append(re.findall(r"'(\w+)': '(edge_\w+)'", words_of(done)))
        assert not (controller.credentials / "edge.peers").exists()
    assert names[0] == names[1]
    assert dict(names[0])["peers"] == "edge_peers_1a2b3c4d5e6f"


@pytest.mark.extended
def test_all_missing_credentials_are_reported_at_once(controller: Controller) -> None:
    """The first rejection lists every missing credential, including the edge's CA."""
    said = words_of(controller.run(stacks=EDGE, secrets=IDLE))
    assert "edge_ca_key, edge_ca_certificate" in said.partition("2. Give each value")[2]
    said = words_of(
        controller.run(stacks=EDGE, secrets=IDLE, given={**VALUES, **NAMED}, stack="edge")
    )
    assert "edge_ca.key, edge_ca.pem. Nothing was changed" in said
    assert controller.run(stacks=EDGE, secrets=IDLE, given=VALUES).returncode == 0


@pytest.mark.extended
def test_an_edge_with_the_users_certificates_can_change_to_a_new_private_ca(controller):
    secrets = [*IDLE, *EDGE["edge"]["services"]["files"]["secrets"]]
    given, edge = {**VALUES, **NAMED}, {"is_given": True}
    done = controller.run(stacks=EDGE, secrets=secrets, given=given, stack="edge", edge=edge)
    assert done.returncode == 0, done.stdout
    assert (controller.credentials / "edge_ca.pem").exists()


def test_the_edge_can_be_removed_from_the_controller_that_made_it(controller: Controller) -> None:
    """The edge's DNS token does not count as a secret that only the swarm knows."""
    controller.put()
    (controller.credentials / "edge.peers").write_text("peers-of-the-test\n")
    done = controller.run(stacks=EDGE, secrets=IDLE, given=NAMED, stack="edge", ending=True)
    assert done.returncode == 0, done.stdout


SHOP = """
stack_definition:
  secrets:
    token: "{{ vault_token }}"
    db: "{{ lookup('monsterstack.swarm.credential', 'db', folder=credentials_folder) }}"
  renewable: [token]
  derived_secrets:
    url: "postgres://shop:{{ secret.db }}@db/shop"
    site: "{{ stack_env.SCHEME }}://{{ stack_env.SITE }}"
    nonce: "{{ range(10 ** 9) | random }}"
"""


@pytest.mark.extended
def test_a_secret_set_by_the_definition_needs_no_credential_file(controller: Controller) -> None:
    """A secret whose value is in the definition has no file and does not count as missing."""
    folder = controller.folder / "stacks/shop"
    folder.mkdir(parents=True)
    (folder / "definition.yml").write_text(SHOP)
    (folder / ".env").write_text("SCHEME=https\nSITE=default.test\n")
    (folder / "docker-stack.yml").write_text("services: {web: {image: web:1}}\n")
    controller.put()
    services = {"web": {"secrets": ["shop_token_0123456789ab", "shop_url_123456789abc"]}}
    how: dict[str, Any] = {
        "stacks": {**STACKS, "shop": {"services": services}},
        "stack": "shop",
        "stacks_dir": folder.parent,
        "given": {"vault_token": "token-of-the-test", "shop_env": {"SITE": "shop.test"}},
    }
    done = controller.run(**how)
    assert done.returncode == 0, done.stdout
    assert objects.full_name("shop", "token", KEY, "token-of-the-test") in done.stdout
    assert objects.full_name("shop", "site", KEY, "https://shop.test") in done.stdout

    # No service uses `db` itself, so another one would have been made, and the url with it.
    (controller.credentials / "shop.db").unlink()
    said = words_of(controller.run(**how, secrets=["shop_db_23456789abcd"]))
    assert "url of the stack shop is made from db, whose value only the cluster knows" in said
    assert not (controller.credentials / "shop.db").exists()


def test_a_secret_derived_from_a_cluster_only_secret_is_rejected(controller: Controller) -> None:
    controller.put(leave_out=("id_salt",))
    derived = {"derived_secrets": {"pepper": "{{ secret.id_salt | hash('sha256') }}"}}
    stack = yaml.safe_load((PROJECT / "stacks/monsterstack/definition.yml").read_text())
    stack["stack_definition"] |= derived
    folder = controller.folder / "stacks/monsterstack"
    shutil.copytree(PROJECT / "stacks/monsterstack", folder)
    (folder / "definition.yml").write_text(json.dumps(stack))
    done = controller.run(stacks_dir=folder.parent)
    assert done.returncode == 2, done.stdout
    assert "pepper of the stack monsterstack is made from id_salt" in words_of(done)


def test_a_first_run_generates_the_credentials(controller: Controller) -> None:
    done = controller.run(exists=False, stacks={})
    assert done.returncode == 0, done.stdout
    made = {file.name for file in controller.credentials.iterdir()}
    assert {"secret_key", "monsterstack.redis_password", "monsterstack.id_salt"} <= made


def test_another_clusters_credentials_are_rejected(controller: Controller) -> None:
    controller.put(cluster_id="another")
    done = controller.run("-e", "new_credentials=true")
    assert done.returncode == 2, done.stdout
    assert "these are the credentials of the cluster another" in words_of(done)


# Each row: the hosts that are noted beside the credentials, and whether a new cluster is refused.
NOTED = {"others": ("192.0.2.1", True), "the same": ("m1", False), "none": ("", False)}


@pytest.mark.parametrize(("noted", "refused"), NOTED.values(), ids=NOTED)
def test_a_new_cluster_may_reuse_only_the_credentials_of_its_hosts(noted, refused):
    here = credentials.Here("/kept", recorded=CLUSTER, hosts=frozenset(noted.split()))
    plan = credentials.make_plan(None, {}, here, credentials.Wanted("shop"), ["m1"])
    assert [error.partition(":")[0] for error in plan.errors] == (["/kept"] if refused else [])


def test_a_new_cluster_rejects_credentials_recorded_for_other_hosts(controller: Controller) -> None:
    """A second inventory must not create its cluster with the first one's credentials."""
    controller.put(cluster_id=CLUSTER, cluster_hosts="192.0.2.1")
    done = controller.run(exists=False, stacks={})
    assert done.returncode == 2, done.stdout
    assert "in no cluster yet" in words_of(done)
    controller.file("cluster_hosts").write_text("m1\n")
    assert controller.run(exists=False, stacks={}).returncode == 0


def test_another_clusters_credentials_are_rejected_without_a_cluster_id(
    controller: Controller,
) -> None:
    controller.put(secret_key="f" * 64)
    done = controller.run()
    assert done.returncode == 2, done.stdout
    assert "are not what the cluster was made with" in words_of(done)


@pytest.mark.parametrize("check", [[], ["--check"]], ids=["run", "dry run"])
def test_an_inventory_file_copies_its_credentials_from_the_legacy_folder(
    tmp_path: Path, check: list[str]
) -> None:
    earlier, own = tmp_path / "credentials/inventory", tmp_path / "credentials/prod"
    controller = Controller(tmp_path, "inventory/prod.json")
    controller.put(earlier)
    done = controller.run(*check)
    assert done.returncode == 0, done.stdout
    assert PASSWORD in done.stdout
    assert own.is_dir() == (not check)
    assert not (earlier / "cluster_id").exists()
    if not check:
        assert {file.name for file in own.iterdir()} == {
            *FILES,
            ".gitignore",
            "cluster_id",
            "cluster_hosts",
        }
        assert f"copied from {earlier} to {own}" in words_of(done)


def test_a_new_cluster_does_not_copy_legacy_credentials(tmp_path: Path) -> None:
    controller = Controller(tmp_path, "inventory/staging.json")
    controller.put(tmp_path / "credentials/inventory")
    done = controller.run(exists=False, stacks={})
    assert done.returncode == 0, done.stdout
    own = tmp_path / "credentials/staging/monsterstack.redis_password"
    assert own.read_text().strip() != FILES["redis_password"]


# Each row: files that the controller lacks or has otherwise (None: no folder), what the inventory
# gives, what is left of a stack whose services are gone (None: they run), and whether it may end.
ENDS: dict[str, tuple[dict[str, str] | None, dict[str, Any], list[str] | None, bool]] = {
    "the controller that made it": ({}, {}, None, True),
    "one without the salt": ({"id_salt": ""}, {}, None, False),
    "a fresh one": (None, {}, None, False),
    "a fresh one, and only the secret is left": (None, {}, [SALT, PASSWORD], False),
    "one with another salt": ({"id_salt": "another"}, {}, None, False),
    "another cluster's folder": ({"cluster_id": "another"}, {}, None, False),
    "a fresh one, with the value": (
        None, {"monsterstack_secrets": {"id_salt": FILES["id_salt"]}}, None, True
    ),
    "one without passwords": ({"redis_password": "", "registry_password": ""}, {}, None, True),
    "there is no salt in the swarm": (None, {}, [], True),
}  # fmt: skip


@pytest.mark.parametrize(("files", "given", "left", "ends"), ENDS.values(), ids=ENDS)
def test_a_teardown_is_rejected_if_it_would_delete_a_secrets_only_copy(
    files: dict[str, str] | None,
    given: dict[str, Any],
    left: list[str] | None,
    ends: bool,
    controller: Controller,
) -> None:
    if files is not None:
        absent = tuple(name for name, value in files.items() if not value)
        controller.put(None, absent, **{name: v for name, v in files.items() if v})
    stacks: Any = None if left is None else {}
    # No word gives the salt up.
    words = ("-e", "new_credentials=true")
    done = controller.run(*words, ending=True, stacks=stacks, secrets=left or (), given=given)
    said = words_of(done)
    assert done.returncode == (0 if ends else 2), done.stdout
    assert ("id_salt of the stack monsterstack must never change" in said) == (not ends)
    assert ("monsterstack_secrets.id_salt" in said) == (not ends)
    assert "redis_password" not in said.partition("names=")[0]


def test_teardown_enables_the_check_for_irreplaceable_secrets() -> None:
    plays = yaml.safe_load((PROJECT / "playbooks/teardown.yml").read_text())
    (preflight,) = [p for p in plays if p.get("ansible.builtin.import_playbook") == "preflight.yml"]
    assert preflight["vars"]["preflight_ending"] is True


# Each row: a file of the credentials folder, what is in it, what the refusal says of it.
SPOILT: dict[str, tuple[str, bytes | None, str]] = {
    "an empty key": ("secret_key", b"", "secret_key: it is empty"),
    "a blank password": ("registry_password", b" \n", "registry_password: it is empty"),
    "a secret of the stack": ("redis_password", b"", "(monsterstack_secrets.redis_password)"),
    "no text": ("id_salt", b"\xff\xfe", "id_salt: it cannot be read"),
    "a folder": ("registry.key", None, "registry.key: it cannot be read"),
    "an outgoing value": ("redis_password.previous", b"", "redis_password.previous: it is empty"),
}


@pytest.mark.parametrize("exists", [True, False], ids=["running cluster", "new cluster"])
def test_an_empty_or_unreadable_credential_file_is_rejected(
    exists: bool, controller: Controller
) -> None:
    controller.put()
    for name, content, _piece in SPOILT.values():
        file = controller.file(name)
        file.unlink(missing_ok=True)
        file.mkdir() if content is None else file.write_bytes(content)
    done = controller.run(exists=exists)
    assert done.returncode == 2, done.stdout
    for _name, _content, piece in SPOILT.values():
        assert piece in words_of(done), done.stdout
    assert "names=" not in done.stdout
