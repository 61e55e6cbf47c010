"""The role images with its real action and module, and with stand-ins for Docker."""

import json
import os
import platform
import random
import re
import socketserver
import threading
from http.server import BaseHTTPRequestHandler
from urllib.parse import unquote

import pytest

from tests.unit.images.test_other_builder import save
from tests.unit.stand_ins import OURS, Stage, role

CLIENT = """#!/bin/sh
case $1 in
  buildx) cat */page *.secret0 >>{folder}/built
    echo '{{"web-1": {{"containerimage.digest": "sha256:new"}}}}' >metadata.json ;;
  save) cp {folder}/saved.tar "$3" ;;
  load) tar -tzf "$4" | xargs | tee -a {folder}/loaded | grep -q lower ;;
  push) echo "$2" >>{folder}/pushed ;;
esac
"""


class Engine(BaseHTTPRequestHandler):
    """Its registry has what the client has pushed."""

    def do_GET(self):
        name = unquote(self.path).partition("/distribution/")[2].removesuffix("/json")
        is_missing = name and name not in self.server.pushed.read_text().split()
        digest = f"sha256:{'1' * 64}"
        body = {"message": "manifest unknown"} if is_missing else {"Descriptor": {"digest": digest}}
        if self.path.endswith("/images/json"):
            body = [{"Id": "old", "Created": 1, "RepoTags": ["reg.test/web:0"]}]
        elif "/images/" in self.path:
            body = {"Id": "sha256:new", "RootFS": {"Layers": ["a", "old"]}}
        self.send_response(404 if is_missing else 200)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_POST(self):
        """Accept a new name or a push."""
        name, is_push, tag = unquote(self.path).partition("/images/")[2].partition("/push?tag=")
        if is_push:
            with self.server.pushed.open("a") as file:
                print(f"{name}:{tag}", file=file)
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_args):
        """Print nothing."""


@pytest.fixture
def play(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    files = {"app/Dockerfile": "FROM scratch\n", "app/page": "sourcetext ", "pushed": ""}
    for name, text in {**files, "bin/docker": CLIENT.format(folder=tmp_path)}.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    (tmp_path / "bin/docker").chmod(0o755)
    (tmp_path / "app/assets").write_bytes(random.Random(1).randbytes(2**21))
    secret = {"id": "npm", "source": "token"}
    (found,) = role("images")
    found["vars"] = {
        "images_registry": "reg.test",
        "images_build": {"web": {"context": "app", "repository": "web", "secrets": [secret]}},
        "images_build_secrets": {"token": "hush "},
        "images_sources_dir": str(tmp_path),
        "images_build_dir": str(tmp_path / "builds"),
        "images_stack": "shop",
    }
    host = f"unix://{tmp_path}/s"
    found["environment"] = {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}", "DOCKER_HOST": host}
    found["module_defaults"] = {f"{OURS}._images_supply": {"docker_host": host}}
    with socketserver.ThreadingUnixStreamServer(str(tmp_path / "s"), Engine) as server:
        server.pushed = tmp_path / "pushed"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield found
        server.shutdown()


def test_a_rebuild_needs_one_module_call_and_leaks_no_secret(tmp_path, play):
    (include,) = play["tasks"]
    edit = {"ansible.builtin.command": {"argv": ["truncate", "-s6", f"{tmp_path}/app/page"]}}
    show = {
        "ansible.builtin.debug": {"msg": "={{ images_resolved.web }}={{ images_found[0].tag }}"}
    }
    first, second = ({**include, "vars": {"images_tag": tag}} for tag in "12")
    play["tasks"] = [first, edit, second, show]
    done = Stage(tmp_path / "stage", {}).play(
        [play], "-vvv", ansible_remote_tmp=str(tmp_path / "sent")
    )
    assert done.code == 0, done.output
    calls = re.findall(r"Using module file \S+/(\w+)\.py", done.output)
    assert calls == ["_images_supply", "_images_supply", "command", "_images_supply"]
    assert (tmp_path / "built").read_text() == "sourcetext hush sourcehush "
    pushed = (tmp_path / "pushed").read_text().split()
    assert [name for name in pushed if ":src-" not in name] == ["reg.test/web:1", "reg.test/web:2"]
    assert re.search(r"=reg.test/web:2@sha256:\w{64}=2", done.output)
    assert not re.search("hush|sourcetext", done.output)
    assert not [*tmp_path.glob("builds/**/*.secret*"), *tmp_path.glob("sent/*")]


def test_a_failed_build_is_reported_once_and_leaves_no_tag_or_file(tmp_path, play):
    layer = f"#6 sha256:{'c' * 64} 69MB / 184MB 7.9s"
    failure = f"buildx) echo '{layer}\nERROR: failed to solve' >&2; exit 1\n"
    (tmp_path / "bin/docker").write_text(CLIENT.format(folder=tmp_path).replace("buildx)", failure))
    play["vars"]["images_build_args"] = {"TOKEN": "hush"}
    done = Stage(tmp_path / "stage", {}).play([play], ansible_remote_tmp=str(tmp_path / "sent"))
    assert done.code == 2, done.output
    assert f"{platform.node()}: the build failed with the exit code 1." in done.output
    assert done.output.count("ERROR: failed to solve") == 1, done.output
    assert layer not in done.output
    assert "hush" not in done.output
    assert (tmp_path / "pushed").read_text() == ""
    assert not [*tmp_path.glob("builds/**/*.secret*"), *tmp_path.glob("sent/*")]


@pytest.mark.extended
def test_a_dry_run_predicts_the_build(tmp_path, play):
    done = Stage(tmp_path / "stage", {}).play([play], "--check")
    assert done.code == 0, done.output
    assert "reg.test/web:latest is not in the registry" in done.output
    assert "changed=1" in done.output
    assert not (tmp_path / "builds").exists()


@pytest.mark.extended
def test_another_host_builds_and_sends_all_layers_only_if_a_load_fails(tmp_path, play):
    save(tmp_path / "saved.tar", {"lower": "a", "upper": "b"})
    play["vars"] |= {"images_builder": "w1", "images_tag": "1"}
    play["tasks"] += [
        {"ansible.builtin.command": f"ls {tmp_path}/builds/monsterstack-contexts/shop"},
        {"ansible.builtin.include_role": {"name": f"{OURS}.images", "tasks_from": "forget.yml"}},
    ]
    done = Stage(tmp_path / "stage", {}).play([play], hosts={"m1": {}, "w1": {}})
    assert done.code == 0, done.output
    assert (tmp_path / "loaded").read_text().splitlines() == [
        "upper config0 manifest.json",
        "lower upper config0 manifest.json",
    ]
    source, release = (tmp_path / "pushed").read_text().split()
    assert (source[:17], release) == ("reg.test/web:src-", "reg.test/web:1")
    assert os.listdir(tmp_path / "builds/monsterstack-contexts") == []
