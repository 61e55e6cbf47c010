"""A project around an existing Compose file: init, automatic tags, and the URL."""

import json
import os
import pty
import select
import subprocess
import sys

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.context import Hosts
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    files as application_files,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import site_urls
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import (
    compose_project,
    project,
)
from tests.unit.playing import PROJECT
from tests.unit.scaffold.test_project import contents, run

WEB = "services: {web: {image: 'web:1', ports: ['8080:80']}}"
CLONE = {
    "ANSIBLE_COLLECTIONS_PATH": str(PROJECT / "collections"),
    "ANSIBLE_SSH_EXECUTABLE": "/bin/false",  # the servers do not exist
    "PYTHONPATH": f"{PROJECT}/cli:{PROJECT}/collections:{PROJECT}/tests/startup",
}
COMMAND = (sys.executable, "-P", "-m", "monsterstack")


def plan(folder, files=None, answer="", **options):
    for name, text in ({"compose.yml": WEB} if files is None else files).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    options = compose_project.Options(**{"host": ["root@192.0.2.11"], **options})

    def ask(question):
        """Enter accepts the default of each port."""
        return "" if question.startswith("Port ") else answer

    return compose_project.new(folder, "blog", options, answer if callable(answer) else ask)


def loaded(planned, name):
    return yaml.safe_load(planned.files[name].content())


def write(folder, planned):
    for name, file in planned.files.items():
        project.create(folder / name, file)


ROUTES = {
    "beside a database": ({"web": ["8080:80"], "db": ["5432:5432"]}, {}, "web:80"),
    "beside SSH and UDP": ({"git": ["222:22", "3000:3000", "9:9/udp"]}, {}, "git:3000"),
    "loopback": ({"web": ["127.0.0.1:81:8000"]}, {}, "web:8000"),
    "exposed": ({"web": 8000, "db": []}, {}, "web:8000"),
    "published before exposed": ({"php": 9000, "web": ["81:80"]}, {}, "web:80"),
    "on port 80": ({"api": ["81:81"], "web": ["80:3000"]}, {}, "web:3000"),
    "open before loopback": ({"web": ["81:81"], "job": ["127.0.0.1:82:82"]}, {}, "web:81"),
    "two": ({"api": ["81:81"], "web": ["82:82"]}, {}, None),
    "by service": ({"api": ["81:81"], "web": ["82:82"]}, {"service": "web"}, "web:82"),
    "by port": ({"api": ["81:81"], "web": ["82:82"]}, {"port": 82}, "web:82"),
    "by answer": ({"api": ["81:81"], "web": ["82:82"]}, {"answer": "web"}, "web:82"),
    "no port": ({"web": []}, {}, None),
    "an answered port": ({"web": []}, {"answer": "web:81"}, "web:81"),
    "a wrong answer": ({"web": []}, {"answer": "web:99999"}, None),
    "only an admin tool": ({"web": [], "adminer": ["127.0.0.1:81:8080"]}, {}, None),
}


@pytest.mark.parametrize(("ports", "options", "expected"), ROUTES.values(), ids=ROUTES)
def test_the_web_service_is_routed_unless_it_is_ambiguous(tmp_path, ports, options, expected):
    services = {
        name: {"image": name, **({"ports": of} if isinstance(of, list) else {"expose": [of]})}
        for name, of in ports.items()
    }
    files = {"compose.yml": json.dumps({"services": services})}
    if expected:
        definition = loaded(plan(tmp_path, files, **options), "stacks/blog/definition.yml")
        assert "{service}:{port}".format(**definition["stack_definition"]["routes"][0]) == expected
    else:
        with pytest.raises(ValueError, match="-e service="):
            plan(tmp_path, files, **options)


@pytest.mark.parametrize(
    ("present", "expected"),
    [
        ("docker-stack.yml docker-compose.yml compose.yaml", "compose.yaml"),
        ("compose.yml compose.override.yaml compose.ci.yml", "compose.yml compose.override.yaml"),
        ("production.yml", "production.yml"),
        ("compose.yml .env", "a.yml b.yml"),
    ],
)
def test_init_chooses_the_same_files_as_docker_compose(tmp_path, present, expected):
    for name in present.split():
        (tmp_path / name).write_text("COMPOSE_FILE=a.yml:b.yml" if name == ".env" else WEB)
    (choice,) = application_files.choices(tmp_path)
    assert [path.name for path in choice.paths] == expected.split()


def test_three_of_four_servers_become_managers(tmp_path):
    servers = ["ops@192.0.2.1:2222", "2001:db8::2", "root@[2001:db8::3]:22", "no"]
    groups = loaded(plan(tmp_path, host=servers), "inventory/hosts.yml")
    assert [list(host.values()) for host in groups["managers"]["hosts"].values()] == [
        ["192.0.2.1", "ops", 2222],
        ["2001:db8::2"],
        ["2001:db8::3", "root", 22],
    ]
    assert groups["workers"]["hosts"] == {"w1": {"ansible_host": "no"}}
    groups = loaded(plan(tmp_path, host=servers[:2]), "inventory/hosts.yml")
    assert list(groups["managers"]["hosts"]) == ["m1"]


@pytest.mark.parametrize(
    ("options", "named"),
    [
        *(({"host": [text]}, "^host:") for text in ("-oX=y", "a:b@c", "a:0", "192.0.2.256", "")),
        ({"host": []}, "^host:"),
        ({"host": ["a", "root@a:22"]}, "^host:"),
        ({"domain": "https://blog.test"}, "^domain:"),
        ({"domain": "blog.test", "email": "ops"}, "^email:"),
        ({"email": "ops@blog.test"}, "-e domain="),
        ({"service": "wbe"}, "^service:"),
        ({"port": 8080}, r"-e http_port=80\."),
        ({"files": {}}, "-e compose_file="),
        ({"compose_file": ["missing.yml"]}, "missing.yml"),
        ({"files": {"compose.yml": "services: ["}}, "compose.yml"),
        ({"files": {"compose.yml": WEB, "inventory/models.py": ""}}, "has inventory"),
        ({"files": {"compose.yml": WEB, "ansible.cfg": ""}}, "has ansible.cfg"),
    ],
)
def test_bad_input_is_rejected(tmp_path, options, named):
    with pytest.raises(ValueError, match=named):
        plan(tmp_path, **options)


def test_a_second_run_rejects_options_that_would_have_no_effect(tmp_path):
    write(tmp_path, plan(tmp_path))
    assert compose_project.existing_stack(tmp_path) == "blog"
    assert project.PASSWORD not in plan(tmp_path).files
    with pytest.raises(ValueError, match=r"cluster\.yml"):
        plan(tmp_path, domain="blog.test")


@pytest.mark.parametrize("source", ["image: 'web:1'", "build: ."])
def test_the_pipelines_files_do_not_collide_with_the_applications_files(tmp_path, source):
    files = {"compose.yml": WEB.replace("image: 'web:1'", source), "Dockerfile": "FROM scratch"}
    planned = plan(tmp_path, files, domain="blog.test")
    planned = compose_project.with_pipeline(planned, tmp_path, "blog", None)
    assert not [n for n in planned.files if n.startswith(("app", "vendor", "requirements.txt"))]
    (archive,) = loaded(planned, "requirements.yml")["collections"]
    lists = [w for w in planned.files["ci/install"].content().decode().split() if ".txt" in w]
    assert {archive["name"].removeprefix("./"), *lists} <= set(planned.files)
    workflow = loaded(planned, ".github/workflows/deploy.yml")
    assert workflow["env"]["DOMAIN"] == "blog.test"
    assert ("-e tag=" in str(workflow)) == ("build" in source)


GITLAB, GITHUB = ".gitlab-ci.yml", ".github/workflows/deploy.yml"


@pytest.mark.parametrize(
    ("origin", "present", "expected"),
    [
        ("git@github.com:gitlab/blog.git", "", {GITHUB}),
        ("https://me:github@gitlab.example.com:8443/github/blog", ".github/funding.yml", {GITLAB}),
        ("ssh://git@code.example.com/blog", GITLAB, {GITLAB}),
        ("", ".github/workflows/test.yml", {GITHUB}),
        ("/srv/github/blog", "", {GITLAB, GITHUB}),
    ],
)
def test_the_origin_or_existing_files_choose_the_provider(tmp_path, origin, present, expected):
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    subprocess.run(["git", "-C", tmp_path, "config", "remote.origin.url", origin], check=True)
    planned = plan(tmp_path, {"compose.yml": WEB, present or "README": ""})
    planned = compose_project.with_pipeline(planned, tmp_path, "blog", None)
    assert planned.files.keys() & {GITLAB, GITHUB} == expected


@pytest.mark.parametrize(
    ("records", "warns"),
    [
        ([], True),
        (["192.0.2.1"], False),
        (["192.0.2.9"], False),
        (["192.0.2.1", "2001:db8::1"], False),
        (["192.0.2.1", "2001:db8::2"], True),
    ],
)
def test_a_dns_record_that_points_outside_the_cluster_gets_a_warning(monkeypatch, records, warns):
    answers = [(0, 0, 0, "", (address, 0)) for address in records]
    monkeypatch.setattr("socket.getaddrinfo", lambda *_query: answers)
    node = {
        "ansible_host": "192.0.2.1",
        "preflight_host": {"addresses": [{"address": "2001:db8::1"}]},
    }
    hosts = Hosts({"m1": node}, {"managers": ["m1"]}, {})
    *warnings, url = site_urls.lines(["blog.test", "*.blog.test"], hosts, ["192.0.2.9/24"])
    assert (len(warnings), url.split()[-1]) == (warns, "https://blog.test/")


def test_a_rehearsal_advises_the_hosts_file_instead_of_a_dns_record():
    node = {"ansible_host": "192.0.2.1", "preflight_host": {"recovery": {"is_rehearsal": True}}}
    advice, _url = site_urls.lines(["blog.test"], Hosts({"m1": node}, {"managers": ["m1"]}, {}), [])
    assert ("hosts file" in advice, "192.0.2.1" in advice) == (True, True)


def in_terminal(folder, words, answers):
    """Run the command in a terminal, and return its exit code and output."""
    ours, theirs = pty.openpty()
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), theirs)
    command, output = ["setsid", "--ctty", *COMMAND, *words], b""
    with subprocess.Popen(command, cwd=folder, env=os.environ | CLONE, **streams) as process:
        for _poll in range(1500):
            if select.select([ours], [], [], 0.2)[0]:
                output += os.read(ours, 4096)
            elif process.poll() is not None:
                break
            elif output.rstrip().endswith((b"]", b"site?", b"later:", b"(hidden):")):
                # The answer is repeated, because the prompt discards early input.
                question = output.rstrip().splitlines()[-1]
                os.write(ours, next((answers[key] for key in answers if key in question), b"\r"))
        process.kill()
    os.close(ours)
    os.close(theirs)
    return process.returncode, output.decode()


@pytest.mark.waits
@pytest.mark.extended
def test_init_asks_for_each_port_and_its_project_passes_the_lint(tmp_path):
    files = {
        "compose.yml": WEB,
        "compose.override.yml": "services: {api: {image: 'api:${TAG}', ports: ['81:81']}}",
        ".env": "TAG=7",
    }
    for name, text in (files | {".gitignore": "mine"}).items():
        (tmp_path / name).write_text(text)
    words = ["init", ".", "--stack=blog", "--host=root@192.0.2.11", "--domain=blog.test"]
    answers = {b"is the site?": b"web:80\r", b"Port api:81": b"/api\r"}
    code, output = in_terminal(tmp_path, [*words, "--email=ops@blog.test"], answers)
    assert code == 0, output
    assert {name: (tmp_path / name).read_text() for name in files} == files
    assert {"mine", "/credentials/"} < set((tmp_path / ".gitignore").read_text().splitlines())
    assert len([name for name in contents(tmp_path) if "artifacts" not in name]) == 13
    settings = yaml.safe_load((tmp_path / compose_project.SETTINGS).read_text())
    assert settings["edge_env"] == {"ACME_EMAIL": "ops@blog.test"}

    # The inventory needs no group `workers`, and `domain` stays the user's own variable.
    (tmp_path / "inventory/hosts.yml").write_text("managers: {hosts: {192.0.2.11: }}")
    lint = ["lint", "--offline", "--render=out.yml", "-e", "domain=other.test"]
    output = run(tmp_path, *COMMAND, *lint, **CLONE, ANSIBLE_HOST_PATTERN_MISMATCH="error")
    assert "ok=" not in output
    services = yaml.safe_load((tmp_path / "out.yml").read_text())["services"]
    assert (services["api"]["image"], services["web"].get("ports", [])) == ("api:7", [])
    assert "Host(`other.test`)" in str(services["web"])
    assert "Host(`other.test`) && (PathPrefix(`/api/`)" in str(services["api"])


@pytest.mark.extended
def test_the_tag_changes_with_the_sources_and_with_nothing_else(tmp_path):
    compose = WEB.replace("image: 'web:1'", "build: {context: ., args: {V: '${RELEASE_TAG:-}'}}")
    write(tmp_path, plan(tmp_path, {"compose.yml": compose, "Dockerfile": "FROM scratch\nARG V"}))
    running = {
        "__stack_running": {"current": {"tag": "5", "tag_from": {"value": "5", "files": None}}}
    }
    deploy, apply = {"release_pull": True, **running}, {"release_judges_first": True}

    def tag(variables):
        line = "tag={{ lookup('monsterstack.swarm._context', 'inputs').tag }}"
        return {"monsterstack.swarm.say": {"lines": line}, "vars": variables}

    tasks = [
        tag(apply),
        {"raw": "mkdir -p artifacts; echo | tee -a artifacts/a known_hosts inventory/hosts.yml"},
        tag(deploy),
        {"raw": "touch main.py"},
        *map(tag, (deploy, apply | running, deploy | {"build": False}, deploy | {"tag": "6"})),
    ]
    local = {"ansible_connection": "local", "stack": "blog"}
    (tmp_path / "tags.yml").write_text(json.dumps([{"hosts": "m1", "vars": local, "tasks": tasks}]))
    output = run(tmp_path, "ansible-playbook", "tags.yml", **CLONE)
    first, same, edited, *others = (line[4:] for line in output.split() if line.startswith("tag="))
    assert first == same != edited
    assert others == ["5", "5", "6"]


@pytest.mark.extended
def test_an_init_whose_lint_fails_reports_one_failure(tmp_path):
    (tmp_path / "compose.yml").write_text(WEB.replace("ports:", "cap_add: [NOPE], ports:"))
    inherited = {name: text for name, text in os.environ.items() if not name.startswith("ANSIBLE_")}
    done = subprocess.run(
        [*COMMAND, "init", ".", "--host", "root@192.0.2.11", "--stack", "blog"],
        cwd=tmp_path,
        env=inherited | CLONE,
        input="",
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, "[task-rejected]" in done.stdout) == (2, True), done.stdout
    assert done.stdout.count("Failed after") == 1
