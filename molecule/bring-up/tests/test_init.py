"""A Compose application goes to HTTPS by init and apply, and gets an edit by deploy."""

import os
import ssl
import sys
from contextlib import closing, suppress
from http.client import HTTPSConnection

import pytest

from tests.machines.cluster import PROJECT, cluster, run_here, until

pytestmark = [pytest.mark.machines, pytest.mark.scenario("single")]

COMPOSE = """
services:
  web: {build: ., init: true, ports: ["80:8000"], command: python3 -m http.server -d /srv}
"""


def test_a_compose_application_is_served_and_updated_without_a_tag(empty_machine, tmp_path):
    lab, address = cluster().machines, empty_machine.address
    variables = {name: text for name, text in os.environ.items() if not name.startswith("ANSIBLE_")}
    variables["PYTHONPATH"] = f"{PROJECT}/cli:{PROJECT}/collections"

    def monsterstack(*words):
        done = run_here([sys.executable, "-m", "monsterstack", *words], tmp_path, variables, 1800)
        assert done.returncode == 0, done.stdout
        return done.stdout

    def page():
        context = ssl.create_default_context(cafile=tmp_path / "credentials/edge_ca.pem")
        with suppress(OSError), closing(HTTPSConnection(address, timeout=9, context=context)) as to:
            to.request("GET", "/")
            return to.getresponse().read()
        return None

    base = f"{lab.gateway}:{lab.mirror_port}/debian-python:3.13"
    (tmp_path / "Dockerfile").write_text(f"FROM {base}\nCOPY . /srv\n")
    (tmp_path / "compose.yml").write_text(COMPOSE)
    (tmp_path / "index.html").write_text("first")
    monsterstack("init", ".", "--stack=blog", f"--host=ops@{address}")
    for name in ("lab.yml", "shared"):  # the lab's key and mirror
        source = cluster().inventory / "group_vars/all" / name
        (tmp_path / "inventory/group_vars/all" / name).symlink_to(source.resolve())

    assert f"URL: https://{address}/" in monsterstack("apply")
    until(lambda: page() == b"first", 60, "the first page")
    tasks = cluster().stack_tasks("blog")
    monsterstack("deploy")
    assert cluster().stack_tasks("blog") == tasks

    (tmp_path / "index.html").write_text("second")
    monsterstack("deploy")
    until(lambda: page() == b"second", 60, "the edited page")
