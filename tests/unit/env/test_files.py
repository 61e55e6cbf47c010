"""The vault's copies of env files replace those on the disk."""

import json
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import clone_needs
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import (
    env_files,
    plain_stacks,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored

COMPOSE = """
services:
  web:
    image: web:1
    env_file: [web.env, shared.env]
    environment: {KEY: "${KEY}"}
    secrets: [token]
    volumes: ["./.env:/app/.env:ro"]
secrets: {token: {file: token.txt}}
"""
PRIVATE = {".env": "KEY=k\n", "web.env": "MAIL='{{ m }}'\n", "token.txt": "t"}
DEFINITION = Definition(dialect="compose", files=["../../compose.yml"])


@pytest.fixture
def root(tmp_path):
    (tmp_path / "stacks/shop").mkdir(parents=True)
    files = {"compose.yml": COMPOSE, "shared.env": "A=1", ".gitignore": "\n".join(PRIVATE)}
    for name, text in (files | PRIVATE).items():
        (tmp_path / name).write_text(text)
    return tmp_path


def read(root, texts):
    stored = Stored.of(root / "stacks/shop", texts)
    plain = plain_stacks.read(root / "stacks/shop", DEFINITION, {}, "", stored)
    assert not plain.read.findings
    return plain, stored


def released(plain):
    return plain.read.document, plain.read.secrets, plain.read.configs


@pytest.mark.parametrize("has_repository", [True, False])
def test_a_clone_releases_the_same_from_the_exported_files(root, has_repository):
    if has_repository:
        subprocess.run(["git", "init", "--quiet", root], check=True)
    before, stored = read(root, {})
    texts = env_files.exported(before.env_files, stored, replaces=False)
    assert texts == PRIVATE
    for name in PRIVATE:
        (root / name).unlink()
    after, stored = read(root, texts)
    assert released(after) == released(before)


def test_a_differing_local_file_replaces_the_vault_copy_only_on_request(root):
    before, _stored = read(root, PRIVATE)
    (root / ".env").write_text("KEY=laptop\n")
    after, stored = read(root, PRIVATE)
    assert released(after) == released(before)
    assert env_files.exported(after.env_files, stored, replaces=False) == {}
    assert env_files.exported(after.env_files, stored, replaces=True) == {".env": "KEY=laptop\n"}


@pytest.mark.parametrize("given", ["A=1", [".env"], {".env": {"A": 1}}])
def test_env_files_must_be_a_mapping_of_paths_to_strings(given):
    assert env_files.check_variable("shop_env_files", given)


def test_every_ignored_file_that_a_clone_needs_is_exported_or_named(root):
    texts = {".env.production": "A=1\n", "key.json": "{}", "app.ini": "[a]"}
    named = {"run.sh": "#!/bin/sh", "store.jks": "\xff", "dist/a.js": "a", "licence": "b"}
    (root / "dist").mkdir()
    for name, text in (texts | named | {"unused": "c"}).items():
        (root / name).write_bytes(text.encode("latin-1"))
    (root / "run.sh").chmod(0o755)
    (root / ".gitignore").write_text("\n".join([*PRIVATE, *texts, *named, "unused"]))
    (root / "Dockerfile").write_text("FROM scratch\nCOPY licence /")
    mounts = (".env.production", "key.json", "run.sh", "store.jks", "dist")
    web = {"build": ".", "configs": ["app"], "volumes": [f"./{n}:/app/{n}:ro" for n in mounts]}
    document = {"services": {"web": web}, "configs": {"app": {"file": "app.ini"}}}
    (root / "compose.yml").write_text(json.dumps(document))
    before, stored = read(root, {})
    exported = env_files.exported(before.value_files, stored, replaces=False)
    assert exported == {".env": PRIVATE[".env"], **texts}
    for name in exported:
        (root / name).unlink()
    after, stored = read(root, exported)
    assert released(after) == released(before)
    assert sorted(clone_needs.lacking_files("shop", after, stored)) == sorted(named)
