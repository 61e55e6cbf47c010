"""Deprecated names, used in playbooks as the documentation of format 1 showed them."""

from __future__ import annotations

import base64
import json
import re
import socketserver
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from types import SimpleNamespace
from urllib.parse import parse_qs, unquote, urlsplit

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import cis
from tests.unit import status_sample
from tests.unit.backup import test_archive_plan
from tests.unit.diagnostics import test_cis
from tests.unit.diagnostics.test_doctor import Cluster
from tests.unit.earlier_archives import EARLIER
from tests.unit.engine.test_lock import stamp
from tests.unit.machines import machine
from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.preflight.test_checks import info
from tests.unit.release.test_role import released
from tests.unit.rollout import test_verdict
from tests.unit.stand_ins import OURS

DIGEST = "sha256:" + "ab" * 32


class Page(BaseHTTPRequestHandler):
    """/slow takes two seconds."""

    def log_message(self, *args):
        pass

    def do_GET(self):
        time.sleep(2 if self.path == "/slow" else 0)
        self.send_response(200)
        self.end_headers()


class Api(BaseHTTPRequestHandler):
    """An engine: answers from `routes`, by default an empty list, and notes all requests."""

    def log_message(self, *args):
        pass

    def do_GET(self):
        url = urlsplit(self.path)
        sent = self.rfile.read(int(self.headers["Content-Length"] or 0))
        call = SimpleNamespace(
            route=f"{self.command} {re.sub(r'^/v1[.][0-9]+', '', unquote(url.path))}",
            query=parse_qs(url.query),
            headers=self.headers,
            body=json.loads(sent or "null"),
        )
        self.server.calls.append(call)
        answer = self.server.routes.get(call.route, [])
        answer = answer(call) if callable(answer) else answer
        status, answer = answer if isinstance(answer, tuple) else (200, answer)
        data = answer if isinstance(answer, bytes) else json.dumps(answer).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_POST(self):
        self.do_GET()

    def do_DELETE(self):
        self.do_GET()


@pytest.fixture
def engine(tmp_path):
    with socketserver.ThreadingUnixStreamServer(str(tmp_path / "s"), Api) as server:
        server.daemon_threads, server.routes, server.calls = True, {}, []
        server.asked = lambda start: [one for one in server.calls if one.route.startswith(start)]
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def play(tmp_path):
    """Runs {register: (module, options)} on m1, or {register: expression}; returns the results.

    `notices` is the text of all deprecation warnings. Hosts named m… are managers.
    """

    def run(tasks, hosts=None, words=()):
        groups = {"managers": {"hosts": {}}, "workers": {"hosts": {}}}
        for name, variables in (hosts or {"m1": {}}).items():
            groups["managers" if name[0] == "m" else "workers"]["hosts"][name] = variables
        local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        groups["managers"]["hosts"]["m1"] = {**groups["managers"]["hosts"]["m1"], **local}
        steps = [
            {"ansible.builtin.set_fact": {f"__{name}": f"{{{{ {task} }}}}"}}
            if isinstance(task, str)
            else {f"{OURS}.{task[0]}": task[1], "register": f"__{name}", "ignore_errors": True}
            for name, task in tasks.items()
        ]
        results = "{{ {" + ", ".join(f"'{name}': __{name}" for name in tasks) + "} | to_json }}"
        steps.append({"ansible.builtin.copy": {"content": results, "dest": str(tmp_path / "out")}})
        socket = {f"group/{OURS}.engine": {"docker_host": f"unix://{tmp_path}/s"}}
        one = {"hosts": "m1", "gather_facts": False, "module_defaults": socket, "tasks": steps}
        (tmp_path / "play.json").write_text(json.dumps([one]))
        (tmp_path / "hosts.json").write_text(json.dumps(groups))
        given = ("-i", tmp_path / "hosts.json", tmp_path / "play.json", *words)
        done = ansible_playbook(*given, timeout=300)
        assert done.returncode == 0, done.stdout
        notices = " ".join(re.findall(r"^\[DEPRECATION WARNING\].*", done.stdout, re.MULTILINE))
        return SimpleNamespace(**json.loads((tmp_path / "out").read_text()), notices=notices)

    return run


def announced(run, *names):
    assert [name for name in names if not re.search(rf"\b{name}\b", run.notices)] == []


@pytest.mark.extended
def test_deprecated_filters_still_work_and_warn(play):
    checks = cis.evaluate(test_cis.facts(test_cis.container()))
    ref, newer = f"reg/web:1@{DIGEST}", "reg/web:1@sha256:" + "cd" * 32
    variables = {
        "__cis_checks": {"checks": checks},
        "facts": {**machine("m1", "A", address="10.0.0.7"), "hostname": "alpha"},
        "running": {"web": ref, "db": f"docker.io/library/redis:7@{DIGEST}"},
        "wanted": [{"key": "web", "image": {"name": "reg/web", "tag": "1"}}],
        "first": {"reg/web": {"name": "reg/web", "tag": "1", "ref": ref}},
        "second": {"reg/web": {"name": "reg/web", "tag": "1", "ref": newer}},
    }
    run = play(
        {
            "table": f"hostvars | {OURS}.cis_table(groups['all'])",
            "images": f"running | {OURS}.kept_images(running_tag='1', tag='1', build=['web'], "
            "upstream={'db': 'docker.io/library/redis:8'})",
            "scale": f"{{'web': {{'replicas': 3}} }} | {OURS}.kept_scale("
            "recorded={'web': {'replicas': 6, 'instead_of': 3} }, asked={})",
            "references": f"[wanted | {OURS}.image_references(first, second), "
            f"wanted | {OURS}.image_references(found=first), wanted | {OURS}.image_references]",
            "addresses": f"hostvars | {OURS}.node_addresses(['m1'], info_variable='facts')",
            "specs": f"hostvars | {OURS}.node_specs(['m1'], {{}}, info_variable='facts')",
        },
        {"m1": variables},
    )
    assert run.table["nodes"] == ["m1"]
    assert sum(run.table["counts"].values()) == len(run.table["rows"]) == len(checks)
    assert run.images == {"web": ref}
    assert run.scale == {"web": {"replicas": 6, "instead_of": 3}}
    assert run.references == [{"web": newer}, {"web": ref}, {"web": "reg/web:1"}]
    assert run.addresses == {"m1": "10.0.0.7"}
    assert run.specs[0]["hostname"] == "alpha"
    announced(run, "cis_table", "kept_images", "kept_scale", "image_references")
    announced(run, "node_addresses", "node_specs")


@pytest.mark.extended
def test_old_module_names_still_work_and_warn(play, engine, tmp_path):
    login = {"auths": {"reg.test": {"auth": base64.b64encode(b"ann:word").decode()}}}
    (tmp_path / "config.json").write_text(json.dumps(login))
    found = {"Descriptor": {"digest": DIGEST}}
    engine.routes = {
        "GET /distribution/reg.test/web:2.0/json": found,
        "GET /distribution/reg.test/slow:1/json": lambda _call: time.sleep(10) or found,
        "GET /info": {"Swarm": {"ControlAvailable": True, "NodeID": "n1"}},
    }
    images = [{"name": "reg.test/web", "tag": "2.0"}, {"name": "reg.test/slow", "tag": "1"}]
    asked = {"images": images, "docker_config": str(tmp_path), "timeout": 2}
    run = play({"digests": ("image_digests", asked), "status": ("swarm_status", {})})
    assert run.digests["by_name"]["reg.test/web"]["ref"] == f"reg.test/web:2.0@{DIGEST}"
    assert run.digests["by_name"]["reg.test/slow"]["error"] == "unreachable"
    header = engine.asked("GET /distribution")[0].headers["X-Registry-Auth"]
    assert json.loads(base64.urlsafe_b64decode(header))["username"] == "ann"
    assert (run.status["answers"], run.status["node_id"]) == (True, "n1")
    announced(run, "image_digests", "swarm_status", "docker_config", "timeout")


@pytest.mark.extended
def test_old_doctor_and_status_report_options_still_work_and_warn(play):
    cluster = Cluster()
    cluster.checkups["w1"]["disks"][0]["free"] = 0
    hosts = {
        name: {"facts": facts, "checkup": cluster.checkups[name]}
        for name, facts in cluster.infos.items()
    }
    hosts["m1"] |= {"seen": cluster.status, "sample": status_sample.well()}
    names = {"info_variable": "facts", "checkup_variable": "checkup", "status_variable": "seen"}
    template = str(PROJECT / "playbooks/templates/status.html.j2")
    status = {"managers": ["m1"], "status_variable": "sample", "template": template}
    doctor = {"managers": ["m1"], "workers": ["w1", "w2"], **names}
    run = play({"doctor": ("doctor", doctor), "status": ("status_report", status)}, hosts)
    assert not run.doctor["failed"]
    assert run.doctor["checked"] == ["m1", "w1", "w2"]
    errors = [one for one in run.doctor["findings"] if one["level"] == "error"]
    assert [one["where"] for one in errors] == ["w1"]
    assert run.status["table"].splitlines() == run.status["lines"] != []
    announced(run, *names, "data_port", "table")


@pytest.mark.extended
def test_old_backup_plan_and_cluster_plan_options_still_work_and_warn(play):
    """With the variables that were the defaults, __host_info and __looked."""
    looked = test_archive_plan.looked({})
    hosts = {
        one.name: {"__host_info": one.info, "__looked": looked[one.name]}
        for one in test_archive_plan.ALL
    }
    for name, variables in hosts.items():
        variables |= {"empty": machine(name), "split": machine(name, f"swarm-of-{name}")}
    restore = {"manifest": test_archive_plan.SHOP, "archive": "a.cluster", "info_variable": "empty"}
    run = play(
        {
            "backup": (
                "backup_plan",
                {"volumes": [test_archive_plan.DATA], "not_kept": ["shop_tmp"]},
            ),
            "restore": ("backup_plan", restore),
            "lenient": ("cluster_plan", {"info_variable": "split", "fail": False}),
            "strict": ("cluster_plan", {"info_variable": "split"}),
        },
        hosts,
    )
    assert run.backup["copied_from"] == "m2"
    assert "shop_tmp" in run.backup["notices"][-1]
    assert (run.restore["target"], run.restore["resumed"]) == ("m2", False)
    labels = {"x": "y", "monsterstack.swarm.restored": "a.cluster"}
    volume = {"name": "shop_data", "file": "w1/shop_data.tar", "labels": labels}
    assert run.restore["volumes"]["w1"] == [volume]
    assert run.lenient["errors"]
    assert (run.lenient["failed"], run.strict["failed"]) == (False, True)
    announced(run, "__host_info", "not_kept", "manifest", "archive", "info_variable", "fail")


@pytest.mark.extended
def test_old_preflight_options_still_work_and_warn(play):
    old = {
        "tags": {"my_tag": "-2"},
        "words": {"copies": {"kind": "whole", "least": 1}, "gently": {"kind": "bool"}},
        "overrides": [{"name": "mine", "given": {"prot": 1}, "defaults": {"port": 80}}],
        "spread_by_zone": True,
    }
    inventory = {"stage": "inventory", "fail": False}
    hosts = {"stage": "hosts", "fail": False, "info_variable": "facts"}
    run = play(
        {
            "plain": ("preflight", inventory),
            "old": ("preflight", {**inventory, **old}),
            "enough": ("preflight", hosts),
            "small": ("preflight", {**hosts, "memory_min_mb": 2048}),
        },
        {"m1": {"facts": info("m1"), "ansible_host": "127.0.0.1"}},
        ["-e", "copies=0", "-e", "gentyl=true"],
    )
    added = {one["where"] for one in run.old["findings"] if one not in run.plain["findings"]}
    assert added == {"my_tag", "copies", "gentyl", "mine.prot", "m1/zone"}
    assert [one["where"] for one in run.small["findings"] if one not in run.enough["findings"]] == [
        "m1"
    ]
    announced(run, *old, "info_variable", "memory_min_mb")


def test_old_sealed_archive_options_still_work_and_warn(play, tmp_path):
    folder, kept = tmp_path / "folder", tmp_path / "kept"
    folder.mkdir()
    kept.mkdir()
    for name in ("folder/data", "folder/key", "kept/a.cluster", "kept/b.cluster", "kept/a.txt"):
        (tmp_path / name).write_text("key")
    (tmp_path / "earlier").write_bytes(EARLIER)
    file = {"path": str(kept / "c.cluster"), "key_file": str(tmp_path / "new_key")}
    seal = {"folder": str(folder), "manifest": {"a": 1}, "leave_out": ["key"], "keep": 2}
    opening = {"state": "opened", "folder": str(tmp_path / "opened")}
    earlier = {"path": str(tmp_path / "earlier"), "key_file": str(folder / "key")}
    run = play(
        {
            "sealed": ("sealed_archive", {"state": "sealed", **file, **seal}),
            "opened": ("sealed_archive", {**opening, **file}),
            "again": ("sealed_archive", {**opening, **file}),
            "earlier": ("sealed_archive", {**opening, **earlier}),
        }
    )
    assert (run.sealed["key_made"], run.sealed["removed"]) == (True, ["a.cluster"])
    assert run.sealed["bytes"] == Path(file["path"]).stat().st_size
    assert {one.name for one in kept.iterdir()} == {"b.cluster", "c.cluster", "a.txt"}
    assert (run.opened["manifest"], list(run.opened["files"])) == ({"a": 1}, ["data"])
    assert (tmp_path / "opened/data").read_text() == "key"
    assert run.again["failed"]
    assert (run.earlier["manifest"]["stack"], list(run.earlier["files"])) == ("shop", ["note"])
    announced(run, "path", "key_file", "leave_out")


@pytest.mark.extended
def test_old_smoke_test_and_probe_options_still_work_and_warn(play, port, tmp_path):
    target = {"addresses": ["127.0.0.1"], "port": port}
    smoke = {**target, "checks": [{"name": "slow", "path": "/slow"}], "timeout": 0}
    probe = {**target, "folder": str(tmp_path / "probe"), "rate": 5, "duration": 6}
    run = play(
        {
            "hasty": ("http_smoke", {**smoke, "request_timeout": 1}),
            "started": ("availability_probe", {"state": "started", "probe": probe}),
            "ended": ("availability_probe", {"state": "stopped", "probe": probe, "wait": True}),
        }
    )
    assert "timed out" in run.hasty["results"][0]["problem"]
    assert run.ended["report"]["requests"] == 30
    announced(run, "request_timeout", "wait")


@pytest.mark.extended
def test_old_stack_lint_options_and_results_still_work_and_warn(play, engine):
    engine.routes = {"GET /version": {}, "GET /swarm": {}, "GET /images/web:1/json": {}}
    engine.routes["GET /nodes"] = [test_verdict.node("n1")]
    compose = {
        "services": {"web": {"image": "web:1", "secrets": ["token"]}},
        "secrets": {"token": {"external": True, "name": "shop_token"}},
    }
    lint = {"stack": "shop", "compose": compose}
    coming = {**lint, "secrets_to_come": ["shop_token"]}
    run = play({"missing": ("stack_lint", lint), "coming": ("stack_lint", coming)})
    assert (run.missing["failed"], run.coming["failed"]) == (True, False)
    (error,) = [one for one in run.missing["findings"] if one["level"] == "error"]
    assert "shop_token" in error["problem"]
    assert {"where", "remedy"} < set(error)
    announced(run, "secrets_to_come", "level", "problem")


def test_old_stack_lock_options_still_work_and_warn(play, engine):
    owner = {"user": "ann", "host": "desk", "pid": 1, "place": "there", "begun": "1", "since": 1.0}
    spec = {
        "Name": "shop_lock",
        "Labels": {"com.docker.stack.namespace": "shop", "monsterstack.swarm.lock": "1"},
        "Data": base64.b64encode(json.dumps(owner).encode()).decode(),
    }
    configs = [{"ID": "old", "CreatedAt": stamp(time.time() - 600), "Spec": spec}]

    def create(call):
        if configs:
            return 409, {"message": "exists"}
        configs.append({"ID": "new", "CreatedAt": stamp(time.time()), "Spec": call.body})
        return {"ID": "new"}

    engine.routes = {"GET /configs": configs, "POST /configs/create": create}
    for name in ("old", "new"):
        engine.routes[f"DELETE /configs/{name}"] = lambda _call: configs.clear()
    lock = {"stack": "shop", "state": "taken"}
    run = play(
        {
            "young": ("stack_lock", {**lock, "stale_after": 3600}),
            "stale": ("stack_lock", {**lock, "stale_after": 300}),
            "released": ("stack_lock", {**lock, "state": "released"}),
        }
    )
    assert (run.young["failed"], run.young["holder"], run.young["id"]) == (True, owner, "old")
    assert (run.stale["held"], run.stale["holder"]) == (True, None)
    assert configs == []
    announced(run, "stale_after")


def test_old_stack_secrets_options_still_work_and_warn(play, engine):
    store = {"stack": "shop", "kind": "config", "secrets": {"page": "<p>"}, "key": "0123456789"}
    prune = {"stack": "shop", "kind": "config", "state": "pruned"}
    run = play({"stored": ("stack_secrets", store), "pruned": ("stack_secrets", prune)})
    (made,) = engine.asked("POST")
    assert (made.route, made.body["Name"]) == ("POST /configs/create", run.stored["names"]["page"])
    assert base64.b64decode(made.body["Data"]) == b"<p>"
    assert run.pruned["removed"] == engine.asked("GET /secrets") == []
    announced(run, "kind")


@pytest.mark.extended
def test_old_stack_verdict_options_still_work_and_warn(play, engine):
    ago = test_verdict.NOW - time.time() + 60
    # Only tasks that were created since the deployment count as failures, so that one is ahead.
    tasks = {
        "shop": [test_verdict.task("good", age=ago)],
        "blog": [test_verdict.task("bad", "failed", age=ago - 3600, exit=1)],
    }

    def stack(call):
        return "shop" if "shop" in call.query["filters"][0] else "blog"

    def services(call):
        service = test_verdict.service(replicas=1, health=True)
        service["Spec"]["Name"] = f"{stack(call)}_web"
        return [service]

    engine.routes = {
        "GET /services": services,
        "GET /tasks": lambda call: tasks[stack(call)],
        "GET /nodes": test_verdict.NODES,
        "GET /tasks/bad/logs": b"\x01\0\0\0\0\0\0\x06a\nb\nc\n",
    }
    shop = {"stack": "shop", "timeout": 0, "fail": False}
    blog = {**shop, "stack": "blog"}
    run = play(
        {
            "settled": ("stack_verdict", shop),
            "fresh": ("stack_verdict", {**shop, "settle": 3600, "timeout": 1, "interval": 2.5}),
            "patient": ("stack_verdict", {**blog, "log_lines": 0, "timeout": 1}),
            "strict": ("stack_verdict", {**blog, "max_failures": 1, "log_lines": 2, "timeout": 20}),
        }
    )
    assert (run.settled["verdict"], run.fresh["verdict"]) == ("converged", "pending")
    assert run.fresh["seconds"] >= 2.5
    assert run.patient["seconds"] >= 1, "one failure is not enough by default"
    assert (run.strict["verdict"], run.strict["seconds"] < 20) == ("failed", True)
    assert run.patient["services"]["web"]["log_tail"] == []
    assert run.strict["services"]["web"]["log_tail"] == ["b", "c"]
    assert len(engine.asked("GET /tasks/bad/logs")) == 1
    announced(run, "settle", "interval", "max_failures", "log_lines")


def test_old_swarm_twins_and_swarm_unlock_options_still_work_and_warn(play, engine):
    nodes = [
        {
            **test_verdict.node(f"{name}-{state}", state),
            "Description": {"Hostname": name},
            "Version": {"Index": 1},
        }
        for name in ("w1", "w2")
        for state in ("ready", "down")
    ]

    def locked(_call):
        state = "inactive" if engine.asked("POST /swarm/unlock") else "locked"
        return {"Swarm": {"LocalNodeState": state}}

    engine.routes = {f"GET /nodes/{one['ID']}": one for one in nodes}
    engine.routes |= {"GET /nodes": nodes, "GET /info": locked}
    run = play(
        {
            "twins": ("swarm_twins", {"hostnames": ["w2"]}),
            "unlocked": ("swarm_unlock", {"key": "SWMKEY-1-abc"}),
        }
    )
    assert [one.route for one in engine.asked("DELETE")] == ["DELETE /nodes/w2-down"]
    assert [one.body for one in engine.asked("POST /swarm")] == [{"UnlockKey": "SWMKEY-1-abc"}]
    assert run.unlocked["changed"]
    announced(run, "hostnames", "key")


@pytest.mark.extended
def test_the_firewalls_data_port_has_a_default(play):
    defaults = yaml.safe_load((PROJECT / "roles/docker_engine/defaults/main.yml").read_text())
    assert play({"port": defaults["docker_engine_firewall_data_port"].strip("{}")}).port == 4789


def test_stack_login_still_logs_in_and_warns(tmp_path):
    registry = {"registry_manager": "m1", "registry_user": "ann", "registry_password": "word"}
    answers = {"community.docker.docker_login": [({}, {})]}
    done = released(tmp_path, answers, stack_login=True, **registry)
    assert done.code == 0, done.output
    assert done.order("docker_login", "docker_stack") == ["docker_login", "docker_stack"]
    assert done.of("docker_login")[0]["args"]["username"] == "ann"
    assert "stack_login is deprecated" in done.output


@pytest.mark.extended
def test_a_run_without_deprecated_names_prints_no_deprecation_warning(tmp_path):
    report = f"report={tmp_path}/lint.json"
    done = ansible_playbook("-i", "inventory/example", "playbooks/lint.yml", "-e", report)
    assert done.returncode == 0, done.stdout
    assert "DEPRECATION" not in done.stdout + (done.stderr or "")
