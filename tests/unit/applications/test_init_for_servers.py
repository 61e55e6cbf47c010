"""init turns Compose files for a laptop into a project for a server."""

import json
import re
import shutil
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import build_contexts
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import private_ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.completion import (
    completed,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import labels_of
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    files as application_files,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    lint as application_lint,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import on_server
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import (
    compose_project,
    project,
)
from tests.unit import compose_judge
from tests.unit.oracles import needs_compose
from tests.unit.scaffold.test_compose_project import CLONE, COMMAND, plan
from tests.unit.scaffold.test_project import contents, run

CASES = Path(__file__).parents[1] / "init_cases"
OVERRIDE = "stacks/blog/compose.server.yml"
INIT = ("init", ".", "--stack=blog", "--host=root@192.0.2.11", "--domain=blog.test")
WEB = {"image": "web:1", "ports": ["3000:8000"]}
DB = {"image": "postgres:16", "volumes": ["db:/var/lib/postgresql/data"]}


def compose(volumes=(), **services):
    return json.dumps({"services": services, "volumes": dict.fromkeys(volumes)}, indent=1)


class Site:
    """A project after init, from a case's name or from {path: text}."""

    def __init__(self, folder, files, **options):
        if isinstance(files, str | Path):
            shutil.copytree(CASES / files, folder, dirs_exist_ok=True)
            files = {}
        self.folder, self.home = folder, folder / "stacks/blog"
        self.plan = plan(folder, files, domain="blog.test", **options)
        for name, file in self.plan.files.items():
            project.create(folder / name, file)
        written = yaml.safe_load((self.home / "definition.yml").read_text())["stack_definition"]
        self.files, self.route = written["files"], written["routes"][0]
        self.target = "{service}:{port}".format(**self.route)

    def definition(self, **route):
        own = compose_project.routes_of(
            self.home / "definition.yml", route.get("host", "blog.test")
        )
        return replace(own, files=self.files, routes=[own.routes[0] | route, *own.routes[1:]])

    def stack(self, **route):
        stack = on_server.read(self.home, self.definition(**route), {}).read
        assert not stack.findings
        return stack

    def services(self, **route):
        return self.stack(**route).document["services"]

    def public_ports(self):
        """Return the ports that a first release publishes."""
        stack, definition = self.stack(), self.definition()
        document = completed(stack.document, {}, {}, {}, {}, labels_of("", definition.routes))
        ports = private_ports.find(private_ports.declaring(document, definition.public_ports), {})
        return [entry.port.published for entry in ports if not entry.reason]

    def by_compose(self):
        options = [word for name in self.files for word in ("-f", name)]
        return compose_judge.config(self.home, {}, *options)

    def findings(self, **route):
        paths = [self.home / name for name in self.files]
        return application_lint.check(paths, self.definition(**route), {})

    def of_rule(self, rule):
        return [one for one in self.findings() if one.rule == rule]

    def warnings(self, **route):
        found = [one for one in self.findings(**route) if one.level == "warning"]
        return [(one.rule, one.where.removeprefix(f"{self.folder}/")) for one in found]


BOTH = compose(["db"], web=WEB, db=DB)
FILES = {
    "complete": ({"compose.prod.yml": BOTH}, ["compose.prod.yml"]),
    "in a subfolder": ({"docker/production.yml": BOTH}, ["docker/production.yml"]),
    "in a folder for it": ({"deploy/compose.yml": BOTH}, ["deploy/compose.yml"]),
    "without an image": (
        {"compose.prod.yml": compose(web={"command": "serve"})},
        ["compose.yml compose.prod.yml"],
    ),
    "without a port": (
        {"compose.prod.yml": compose(web={"image": "web:2"})},
        ["compose.yml compose.prod.yml"],
    ),
    "needs the database": (
        {"compose.prod.yml": compose(web={**WEB, "environment": {"DB_HOST": "db"}})},
        ["compose.yml compose.prod.yml"],
    ),
    "may have another database": (
        {"compose.prod.yml": compose(web=WEB)},
        ["compose.prod.yml", "compose.yml compose.prod.yml"],
    ),
    "would lose the volume": (
        {"compose.prod.yml": compose(web=WEB, db={"image": "postgres:16"})},
        ["compose.prod.yml", "compose.yml compose.prod.yml"],
    ),
    "two": ({"a.prod.yml": BOTH, "b.prod.yml": BOTH}, ["a.prod.yml", "b.prod.yml"]),
    "for tests or products": (
        {"compose.prod.test.yml": BOTH, "examples/prod.yml": BOTH, "products.yml": BOTH},
        ["compose.yml"],
    ),
    "an override for development": (
        {"compose.override.yml": compose(web={"command": "npm run dev"})},
        ["compose.yml"],
    ),
}


@pytest.mark.parametrize(("files", "expected"), FILES.values(), ids=FILES)
def test_the_file_for_production_is_chosen(tmp_path, files, expected):
    for name, text in {"compose.yml": BOTH, **files}.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    found = [choice.paths for choice in application_files.choices(tmp_path)]
    assert found == [[tmp_path / name for name in names.split()] for names in expected]


def test_ambiguous_compose_files_get_a_prompt_or_a_list_of_options(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    files = {"compose.yml": BOTH, "compose.prod.yml": compose(web=WEB)}
    with pytest.raises(ValueError, match="ambiguous") as rejected:
        plan(tmp_path, files)
    assert [line.split()[-2:] for line in str(rejected.value).splitlines()[1:]] == [
        ["-e", "compose_file=compose.prod.yml"],
        ["-e", "compose_file=compose.yml,compose.prod.yml"],
    ]
    assert set(Site(tmp_path, files, answer="2").services()) == {"web", "db"}


# Each row has a variable, its value, its value on the server, and whether the lint warns.
ADDRESSES = [
    ("PUBLIC_URL", "http://localhost:3000", "https://new.test", False),
    ("url", "http://127.0.0.1:3000/a$$b", "https://new.test/a$b", False),
    ("OAUTH_CALLBACK", "http://localhost:3000/back", "https://new.test/back", False),
    ("SOCKET", "ws://localhost:3000", "wss://new.test", False),
    ("CMD_DOMAIN", "localhost:3000", "new.test", False),
    ("ALLOWED_HOSTS", "localhost", "new.test", False),
    ("ALLOWED_HOSTS", "localhost [::1]", "new.test localhost [::1]", False),
    ("ALLOWED_HOSTS", ".localhost,web", "new.test,.localhost,web", False),
    ("CORS_ORIGINS", '["http://localhost"]', '["https://new.test","http://localhost"]', False),
    ("ALLOWED_HOSTS", "*,localhost", None, False),
    ("DATABASE_URL", "postgres://a@localhost/c", None, False),
    ("INTERNAL_URL", "http://localhost:8000", None, False),
    ("SMTP_HOST", "localhost", None, False),
    ("OLLAMA_BASE_URL", "http://localhost:11434", None, True),
    ("API_URL", "http://localhost:4000", None, True),
    ("HOST", "localhost", None, False),
    ("SELF", "http://localhost:8000", None, True),
    ("BASE_URL", "https://exchangemetrics.test", None, False),
    ("SITE_URL", "https://shop.example.com", None, True),
]


@pytest.mark.parametrize(("name", "value", "expected", "warns"), ADDRESSES)
def test_only_an_unambiguous_site_address_is_rewritten_to_the_domain(
    tmp_path, name, value, expected, warns
):
    web, api = {**WEB, "environment": {name: value}}, {"build": ".", "ports": ["4000:81"]}
    site = Site(
        tmp_path, {"compose.yml": compose(web=web, api=api), "Dockerfile": "FROM a"}, service="web"
    )
    assert site.services(host="new.test")["web"]["environment"][name] == (expected or value)
    assert site.warnings() == [("route-address", "compose.yml:9")] * warns


def test_localhost_stays_an_allowed_host_for_the_health_check(tmp_path):
    check = {"test": "curl localhost:8000"}
    web = {**WEB, "environment": {"ALLOWED_HOSTS": "localhost"}, "healthcheck": check}
    environment = Site(tmp_path, {"compose.yml": compose(web=web)}).services()["web"]["environment"]
    assert environment == {"ALLOWED_HOSTS": "blog.test,localhost"}


def test_only_unset_variables_for_the_sites_address_get_the_domain(tmp_path):
    web = {**WEB, "environment": ["A=${DOMAIN:?}", "B=${AUTH0_DOMAIN}", "C=${OPENAI_BASE_URL}"]}
    Site(tmp_path, {"compose.yml": compose(web=web)})
    settings = yaml.safe_load((tmp_path / compose_project.SETTINGS).read_text())
    assert settings["blog_env"] == {"DOMAIN": "{{ domain }}"}


def test_without_the_override_the_lint_reports_each_localhost_line(tmp_path):
    site = Site(tmp_path, "localhost-url")
    site.files.pop()
    assert site.warnings() == [("route-address", f"compose.yml:{line}") for line in (8, 9)]


@needs_compose
@pytest.mark.parametrize(
    ("case", "options", "target", "expected"),
    [
        ("localhost-url", {}, "web:8000", {"web": [8000]}),
        ("project-mount", {}, "web:8000", {"web": [8000]}),
        ("dev-file", {}, "web:8000", {"web": [8000]}),
        ("ambiguous-web", {}, "web:3000", {"web": [3000], "worker": [3030]}),
        ("admin-ui-public", {}, "web:8000", {"web": [8000], "adminer": [8080]}),
        ("own-tls", {}, "app:8000", {"app": []}),
        ("proxy-scheme", {}, "front:80", {"front": [80], "app": []}),
    ],
)
def test_compose_reads_the_override_as_a_release_does(tmp_path, case, options, target, expected):
    site = Site(tmp_path, case, **options)
    theirs, ours = site.by_compose()["services"], site.services()
    ports = {
        name: [one["target"] for one in body.get("ports", ())] for name, body in theirs.items()
    }
    assert (site.target, ports, set(ours)) == (target, expected, set(expected))
    for name, body in theirs.items():
        assert body.get("environment") == ours[name].get("environment")
        assert len(body.get("ports", ())) == len(ours[name].get("ports", ()))
        assert "build" not in body or "volumes" not in ours[name]
    before = contents(CASES / case)
    assert {name: contents(tmp_path)[name] for name in before} == before


@pytest.mark.parametrize(
    ("case", "options", "expected"),
    [
        ("dev-file", {}, []),
        (
            "dev-file",
            {"compose_file": ["compose.yml"]},
            [("route-development", "compose.yml:5")],
        ),
    ],
)
def test_the_lint_reports_the_problems_that_init_cannot_fix(
    tmp_path, monkeypatch, case, options, expected
):
    monkeypatch.chdir(tmp_path)
    assert Site(tmp_path, case, **options).warnings() == expected


def test_a_development_server_is_found_in_scripts_behind_a_proxy(tmp_path):
    files = {
        "compose.yml": compose(
            front={"image": "nginx", "ports": ["80:80"], "depends_on": ["web"]},
            web={"build": "."},
            job={"image": "job", "environment": {"DEBUG": "1"}},
        ),
        "Dockerfile": 'FROM node\nCOPY . .\nENTRYPOINT ["./go.sh"]\nCMD ["npm", "start"]',
        "go.sh": '#!/bin/sh\nif [ "$1" = --debug ]; then\n  vite\nfi\nprisma migrate reset\n',
        "package.json": '{"scripts": {"start": "nodemon a.js"}}',
    }
    site = Site(tmp_path, files)
    assert site.warnings() == [("route-development", "package.json")]
    assert [one.where for one in site.of_rule("database-wipe")] == [f"{tmp_path}/go.sh:5"]
    assert site.warnings(allow=["192.0.2.0/24"]) == []


def test_init_says_that_the_hosts_network_opens_every_port(tmp_path):
    files = {"compose.yml": compose(web=WEB, game={"image": "a", "network_mode": "host"})}
    assert "Every port of game is public" in " ".join(plan(tmp_path, files).lines)


def test_a_console_stays_closed_without_the_override_file(tmp_path):
    site = Site(tmp_path, "admin-ui-public")
    assert site.warnings() == []
    (tmp_path / OVERRIDE).write_text("services: {}")
    assert site.public_ports() == []


def test_a_debugger_behind_a_proxy_is_turned_off_whatever_its_settings_say(tmp_path):
    proxy = {"image": "nginx", "ports": ["80:80", "443:443"]}
    app = {"image": "app", "environment": {"FLASK_DEBUG": "1"}}
    site = Site(tmp_path, {"compose.yml": compose(proxy=proxy, app=app)})
    assert (site.target, site.public_ports()) == ("proxy:80", [])
    assert site.services()["app"]["environment"] == {"FLASK_DEBUG": "0"}


@needs_compose
@pytest.mark.parametrize(("middleware", "target"), [("to-https", "app:81"), ("auth", "proxy:80")])
def test_traefik_is_left_out_unless_it_guards_the_service(tmp_path, middleware, target):
    labels = {
        "traefik.http.routers.a.rule": "Host(`localhost`)",
        "traefik.http.routers.a.middlewares": middleware,
        "traefik.http.services.a.loadbalancer.server.port": "81",
    }
    services = {
        "proxy": {"image": "traefik:3", "ports": ["80:80", "443:443"]},
        "app": {"image": "app", "labels": labels},
    }
    site = Site(tmp_path, {"compose.yml": compose(**services)})
    theirs = site.by_compose()
    assert site.target == target
    assert ("`blog.test`" in str(theirs["services"]["app"])) == (middleware == "auth")


@pytest.mark.parametrize(
    ("source", "place"), [({"build": "."}, "Dockerfile"), ({"image": "node"}, "compose.yml:1")]
)
def test_an_image_without_the_mounted_project_is_an_error(tmp_path, source, place):
    web = {**source, "ports": ["81:81"], "volumes": [".:/app"]}
    files = {"compose.yml": json.dumps({"services": {"web": web}})}
    site = Site(tmp_path, {**files, "Dockerfile": "FROM node\nCOPY package*.json ."})
    (found,) = site.plan.findings
    assert (found.level, found.where) == ("error", f"{tmp_path}/{place}")
    # The lint repeats this error, and itself rejects a mount of the whole project.
    assert [one.where for one in site.of_rule("mount-data")] == [found.where] * ("build" in source)


@pytest.mark.parametrize(("answer", "trusted"), [("closed", "*"), ("public", None)])
def test_gunicorn_trusts_the_header_unless_a_port_bypasses_the_edge(tmp_path, answer, trusted):
    web = {"image": "web", "command": "gunicorn a", "ports": ["80:8000", "9:9"]}
    services = Site(
        tmp_path, {"compose.yml": compose(web=web)}, expose=[f"web:9={answer}"]
    ).services()
    assert services["web"].get("environment", {}).get("FORWARDED_ALLOW_IPS") == trusted


EXAMPLE = "DB_USER=shop\nDB_PASSWORD=shop\nDB_URL=pg://shop:shop@db\nSMTP_PASSWORD=\n"


def test_missing_env_files_are_created_with_matching_new_passwords(tmp_path):
    files = {
        "compose.yml": compose(
            web={**WEB, "env_file": ".env"}, db={"image": "d", "env_file": "db.env"}
        ),
        ".env.example": EXAMPLE,
        "db.env-sample": "POSTGRES_PASSWORD='shop'\n",
    }
    site = Site(tmp_path, files)
    web, db = (site.services()[name]["environment"] for name in ("web", "db"))
    new = db["POSTGRES_PASSWORD"]
    assert len(new) == 32
    assert list(web.values()) == ["shop", new, f"pg://shop:{new}@db", ""]
    assert (tmp_path / ".env").stat().st_mode & 0o077 == 0
    assert {"/.env", "/db.env"} <= set(site.plan.ignored)
    assert site.of_rule("secret-known") == []


def test_example_passwords_are_reported_without_their_values(tmp_path):
    web = {**WEB, "env_file": ".env"}
    example = "DB_PASSWORD=k7Qx\nSECRET_KEY=a1\nNAME=shop\n"
    own = example.replace("a1", "b2")
    site = Site(tmp_path, {"compose.yml": compose(web=web), ".env.example": example, ".env": own})
    (found,) = site.of_rule("secret-known")
    assert re.findall(r"(\w+) \(([^,]+)", found.problem) == [("DB_PASSWORD", ".env:1")]
    assert "k7Qx" not in str(found)
    assert (tmp_path / ".env").read_text() == own


def test_init_adds_secret_paths_to_each_build_contexts_dockerignore(tmp_path):
    files = {
        "compose.prod.yml": compose(web={"build": "app", "ports": ["81:81"]}),
        "compose.yml": compose(web={"build": {"context": ".", "dockerfile": "dev"}}),
        "app/Dockerfile": "FROM scratch",
        "dev.dockerignore": "credentials\n**/.vault-*\nbackups\n!backups\n",
    }
    assert plan(tmp_path, files).docker_ignored == {
        tmp_path / "dev.dockerignore": ["/artifacts", "/backups", "/compose.prod.yml", "/stacks"]
    }


@pytest.mark.parametrize(("copied", "is_ignored"), [(".", True), ("compose.yml", False)])
def test_an_edit_of_the_compose_file_is_no_edit_of_the_sources(tmp_path, copied, is_ignored):
    files = {"compose.yml": compose(web={"build": ".", "ports": ["81:81"]})}
    ignored = plan(tmp_path, {**files, "Dockerfile": f"FROM a\nCOPY {copied} /"}).docker_ignored
    assert ("/compose.yml" in ignored[tmp_path / ".dockerignore"]) == is_ignored


@pytest.mark.parametrize(("own", "is_ignored"), [({}, True), ({"stacks/lifo.py": ""}, False)])
def test_init_keeps_only_a_new_stacks_folder_out_of_the_images(tmp_path, own, is_ignored):
    files = {"compose.yml": compose(web={"build": ".", "ports": ["81:81"]}), **own}
    ignored = plan(tmp_path, {**files, "Dockerfile": "FROM scratch"}).docker_ignored
    assert ("/stacks" in ignored[tmp_path / ".dockerignore"]) == is_ignored


def test_the_doctor_reports_missing_dockerignore_lines_until_init_adds_them(tmp_path):
    site = Site(tmp_path, "dockerignore")
    secrets = [str(tmp_path / name) for name in (".vault-password", "absent")]

    def remedies():
        found = build_contexts.check({"web": {"context": "."}}, str(site.home), secrets)
        return [one.remedy.split()[-1] for one in found]

    assert remedies() == ["/.vault-password"]
    for file, lines in compose_project.existing(tmp_path, "blog").docker_ignored.items():
        project.append(file, lines, dry=False)
    assert remedies() == []
    assert (tmp_path / ".dockerignore").read_text().startswith(".git\n")


def test_a_second_init_keeps_edits_and_recreates_a_deleted_override(tmp_path):
    site = Site(tmp_path, "own-tls")
    first = (tmp_path / OVERRIDE).read_bytes()
    for name in (OVERRIDE, "stacks/blog/definition.yml", compose_project.SETTINGS):
        (tmp_path / name).write_text(f"{(tmp_path / name).read_text()}# mine\n")
    assert plan(tmp_path, {}, domain="blog.test").files == {}
    (site.home / "compose.server.yml").unlink()
    assert plan(tmp_path, {}, domain="blog.test").files[OVERRIDE].content() == first


@pytest.mark.extended
def test_init_advises_apply_only_after_the_lint_has_passed(tmp_path):
    web = {**WEB, "environment": {"SITE_URL": "http://localhost:3000", "APP_PIN": "1234"}}
    files = compose(web=web, other={"image": "other", "ports": ["443:8443", "2022:22"]})
    (tmp_path / "compose.yml").write_text(files)
    expose = "--expose=other:8443=public,other:22=public"
    output = run(tmp_path, *COMMAND, *INIT, expose, code=2, **CLONE)
    assert "[port-taken]" in output
    assert "The port other:22 is public." in output
    assert "monsterstack apply" not in output

    with (tmp_path / OVERRIDE).open("a") as override:
        override.write('  other: {ports: !override ["2022:22"]}\n')
    edited = (tmp_path / OVERRIDE).read_text()
    output = run(tmp_path, *COMMAND, *INIT, **CLONE)
    assert output.index("APP_PIN") < output.index("monsterstack apply")
    assert (tmp_path / OVERRIDE).read_text() == edited

    lint = ("lint", "--offline", "--render=artifacts/out.yml", "-e", "domain=new.test")
    run(tmp_path, *COMMAND, *lint, "--render-secrets", **CLONE)
    services = yaml.safe_load((tmp_path / "artifacts/out.yml").read_text())["services"]
    assert services["web"]["environment"]["SITE_URL"] == "https://new.test"


def test_the_doctor_reports_a_context_with_the_vault_password(tmp_path):
    Site(tmp_path, "dockerignore")
    run(tmp_path, *COMMAND, "doctor", code=2, **CLONE)  # the server does not respond
    findings = json.loads((tmp_path / "artifacts/doctor.json").read_text())["findings"]
    (found,) = (one for one in findings if one["check"] == "build-secrets")
    assert found["where"] == str(tmp_path / ".dockerignore")
