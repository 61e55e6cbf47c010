"""With `dialect: compose` a file means what it means to Compose; without, the lint says so."""

import json
import shutil
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import dialect as lint_dialect
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
    dialect,
    routes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.tests.unit import compose_judge as judge
from ansible_collections.monsterstack.swarm.tests.unit.dialect.test_safe_stacks import (
    CASES,
    describe,
)
from ansible_collections.monsterstack.swarm.tests.unit.oracles import needs_compose
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_stack_folders import write
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_start_order import (
    needs_client,
)

MAIN = "compose.yml"
ROUTES = [{"host": "shop.example.com", "service": "web", "port": 80}]


def web(other=None, **body):
    services = {"web": body, **({"other": other} if other else {})}
    return {MAIN: {"services": {k: {"image": "app:1", **v} for k, v in services.items()}}}


def read(folder, files, given=None, **definition):
    write(folder, files)
    return plain_stacks.read(
        folder, Definition.of({"dialect": "compose", **definition}), given or {}, "shop"
    ).read


def service(folder, files, given=None, **definition):
    stack = read(folder, files, given, **definition)
    assert stack.findings == []
    return compose.parse(stack.document).services["web"]


def serious(stack):
    return [found.rule for found in judge.findings(stack, 3) if found.level != "notice"]


def check(test="true", **more):
    return {"test": test, "interval": "5s", **more}


FILES = {
    "env-boolean": web(environment={"A": True, "B": False, "C": 1.5}, labels={"d": True}),
    "env-file-syntax": {
        **web(env_file="app.env"),
        "app.env": 'HOST=mail\nPORT=25 # plain\nURL=smtp://${HOST}\nPRICE=a$$b\nNAME="Ann"\n',
    },
    "env-override": {**web({"environment": ["A=$PASS"]}, env_file=".env"), ".env": "PASS=old"},
    "filled-folder": {**web(volumes=["./inbox:/srv/inbox"]), "inbox/letter.txt": "hello"},
    "health-own-name": web(healthcheck=check(["CMD", "curl", "-f", "http://web/"])),
    "health-no-start": web(healthcheck=check()),
    "helper-exits": web({"restart": "always"}),
    "edge-port": web(ports=["80:80"]),
    "own-traefik": web(image="traefik:3", command=["--providers.docker"]),
    "variables": {
        **web(
            environment=["A=$B-c $1 ${U:-$B$$} $U", "C=${COMPOSE_PROJECT_NAME}{{.Node.ID}}", "B"]
        ),
        ".env": "B=b${NONE}",
    },
    "several env files": {
        **web(
            env_file=["a", "b", {"path": "c", "format": "raw"}, {"path": "d", "required": False}],
            environment={"OWN": "own", "GONE": None},
            label_file="labels",
        ),
        ".env": "A=project\nBARE=bare",
        "a": "A=a\nB=$A$OWN\nGONE=1\nBARE\nC=c",
        "b": "D=$C\nC=again",
        "c": 'RAW="$A" # text',
        "labels": "a.b='c'",
    },
    "commands": web(
        {"entrypoint": "", "command": "a 2>/dev/null"},
        command="""a #b '' "c \\" d"e f\\ g '\\n' "h\\ni\\tj" k\\n `l m` $$(n o) && p""",
    ),
    "names": web({"container_name": "shop-db", "hostname": "db.local"}, links=["other:db"]),
    "mounts": web(volumes=["/a/", "./b:/b:z", "/etc/hosts:/c:ro"], tmpfs="/run", shm_size="1g"),
    "ports": web(ports=[80, "90-91:81", {"target": 1, "published": "2", "host_ip": "127.0.0.1"}]),
    "limits": web(cpus=0.5, mem_limit="1g", pids_limit=9, cpu_shares=2, group_add=["mail"]),
    "host": web(network_mode="host", extra_hosts={"a": ["192.0.2.1", "::1"]}),
    "override": {
        **web(
            {"ports": [1], "environment": {"A": 1}},
            ports=["1:80"],
            environment=["A=a", "B=b", "C=c"],
            command="a",
        ),
        "compose.override.yml": """
services:
  web: {ports: ["1:80/udp"], environment: {A: "", B: !reset null}, command: !reset null}
  other: {ports: !override [2], environment: {A: !reset null}}
""",
    },
    "include and extends": {
        MAIN: """
include: [db/compose.yml]
services:
  web: {extends: {file: db/compose.yml, service: db}, ports: !reset []}
""",
        "db/compose.yml": "services: {db: {image: a, ports: [1], environment: [A=$A-$U$$]}}",
        "db/.env": "A=inner",
    },
    "files and profiles": {
        **web({"profiles": ["b"], "env_file": "gone"}, profiles=["a"]),
        "more.yml": "services: {web: {user: me}}\nsecrets: {unused: {file: gone}}",
        ".env": "COMPOSE_PROFILES=a,unknown\nCOMPOSE_FILE=compose.yml:more.yml",
    },
}


@needs_client
@needs_compose
@pytest.mark.parametrize("name", [*FILES, "image-volume", "loopback-port", "build-context"])
def test_compose_finds_no_silent_difference(tmp_path, name):
    if name not in FILES:
        shutil.copytree(CASES / name, tmp_path, dirs_exist_ok=True)
    stack = read(tmp_path, FILES.get(name, {}))
    assert [found for found in judge.findings(stack) if found.level == "error"] == []
    assert judge.silent_differences(tmp_path, judge.config(tmp_path, {}), stack) == []


@needs_client
@needs_compose
@pytest.mark.parametrize("name", ["env-file-syntax", "filled-folder", "names", "mounts"])
def test_compose_finds_differences_without_the_dialect(tmp_path, name):
    stack = read(tmp_path, FILES[name], dialect="swarm")
    assert judge.silent_differences(tmp_path, judge.config(tmp_path, {}), stack)


@needs_compose
def test_every_service_key_of_the_specification_is_known_and_survives_any_value(tmp_path):
    program = Path(shutil.which("docker-compose")).read_bytes()
    start = program.rfind(b"{\n", 0, program.index(b'"title": "Compose Specification"'))
    schema = json.JSONDecoder().raw_decode(program[start : start + 2**18].decode("latin-1"))[0]
    keys = (schema.get("definitions") or schema["$defs"])["service"]["properties"]
    assert len(keys) > 80
    for key in keys:
        for value in (True, "a", [["a"]], [{"a": 1}], {"a": [1]}):
            errors = read(tmp_path, web(**{"container_name": "ab", key: value})).findings
            unknown = [found.where for found in errors if "no such key" in found.problem]
            assert f"{tmp_path / MAIN}: services.web.{key}" not in unknown


ADVISED = {
    "env-file-syntax": ("compose-meaning", "error"),
    "env-override": ("compose-meaning", "error"),
    "filled-folder": ("compose-meaning", "warning"),
    "health-own-name": ("health-own-name", "error"),
    "health-no-start": ("compose-default", "notice"),
    "helper-exits": ("compose-default", "notice"),
    "names": ("ignored-links", "notice"),
}


@pytest.mark.parametrize("name", ADVISED)
def test_the_lint_advises_the_compose_dialect_only_while_it_is_not_set(tmp_path, name):
    def advised(meaning):
        found = judge.findings(read(tmp_path, FILES[name], {"PASS": "real"}, dialect=meaning))
        return [(item.rule, item.level) for item in found if dialect.ADVICE in item.remedy]

    assert ADVISED[name] in advised(None)
    assert advised("compose") == []


FOUND = {
    "ordinary": (web({"healthcheck": check()}, ports=["8080:80"], restart="always"), []),
    "a tmpfs with an owner": (web(tmpfs=["/run:uid=1"]), []),
    "switched off": (web(privileged="${A:-false}", devices=[]), []),
    "a device": (web(devices=["/dev/dri"]), ["compose-unsupported"]),
    "a shared network": (web({"user": "a"}, network_mode="service:other"), ["compose-unsupported"]),
    "a withheld port": (web(ports=["9432:5432"]), []),
    "a closed mail server": (web(ports=["25:25"]), []),
    "an unset variable": (web(user="a${A}"), ["env-unset"]),
    "replicas": (web(image="wordpress", scale=2), ["image-volume"]),
    "own-traefik": (FILES["own-traefik"], ["route-one-node"]),
}


@pytest.mark.parametrize(("files", "rules"), FOUND.values(), ids=FOUND)
def test_only_problems_that_need_a_file_change_are_warnings_or_errors(tmp_path, files, rules):
    assert serious(read(tmp_path, files)) == rules


@pytest.mark.parametrize("text", ["${A:?set it}", "$HOME/hush", "${A hush", "a 'hush"])
def test_an_invalid_value_is_rejected_and_not_printed(tmp_path, text):
    (found,) = read(tmp_path, web(command=text)).findings
    assert "hush" not in found.problem


def test_a_template_rejects_the_dialect(tmp_path):
    write(tmp_path, {conversion.TEMPLATE: ""})
    (found,) = describe(tmp_path, {"dialect": "compose"}).findings
    assert found.where.endswith(".dialect")


def test_the_inventory_overrides_dotenv_as_an_env_file(tmp_path):
    found = service(tmp_path, FILES["env-override"], {"PASS": "real"})
    assert found.environment == {"PASS": "real"}


def test_a_filled_folder_is_writable_and_has_its_files(tmp_path):
    stack = read(tmp_path, FILES["filled-folder"])
    body = stack.document["services"]["web"]
    assert body["volumes"] == [{"type": "volume", "source": "dir-inbox", "target": "/srv/inbox"}]
    files = {entry["target"]: stack.configs[entry["source"]] for entry in body["configs"]}
    assert files == {"/srv/inbox/letter.txt": "hello"}


def test_the_generated_name_of_an_image_volume_is_stable(tmp_path):
    found = service(tmp_path, web({"image": "wordpress:6"}, volumes_from=["other:ro"]))
    assert found.volumes == (compose.Volume("volume", "other-html-69dd2b", "/var/www/html", True),)


def test_platform_and_cpu_quota_move_under_deploy(tmp_path):
    found = service(tmp_path, web(platform="linux/arm64/v8", cpu_quota=50000))
    assert (found.constraints, found.cpu_limit) == (("node.platform.arch == aarch64",), 0.5)


@pytest.mark.parametrize(
    ("body", "names"),
    [
        ({"healthcheck": check("curl web:80")}, ("web",)),
        ({"healthcheck": check("ping -h web"), "hostname": "a"}, ("a", "web")),
        ({"healthcheck": check("python -c connect(('web',80))")}, ("web",)),
        ({"healthcheck": check("curl -f web/health")}, ("web",)),
        ({"healthcheck": check("pg_isready"), "environment": ["PGHOST=web"]}, ("web",)),
        ({"environment": ["LISTEN=tcp://web:9092"]}, ("web",)),
        ({"healthcheck": check("web -U web pg://web:1234@db/web")}, ()),
    ],
)
def test_a_container_resolves_its_own_name_if_it_connects_to_it(tmp_path, body, names):
    assert service(tmp_path, web(**body)).local_names == names


def test_a_running_service_that_calls_itself_is_not_rejected():
    document = compose.parse(FILES["health-own-name"][MAIN])
    assert [found.level for found in lint_dialect.check_own_names(document, ["web"])] == ["warning"]


@pytest.mark.parametrize(
    ("deploy", "seconds"), [({}, 300), ({"update_config": {"delay": "1s"}}, 9)]
)
def test_the_start_period_is_extended_unless_the_file_targets_swarm(tmp_path, deploy, seconds):
    found = service(tmp_path, web(healthcheck=check(start_period="9s"), deploy=deploy))
    assert found.healthcheck.start_period == seconds


ROUTED, STOPS, STARTS = {"routes": ROUTES}, ("stop-first", "rollback"), ("start-first", "rollback")
UPDATES = {
    "a helper": ({}, {}, ("stop-first", "continue")),
    "a worker": ({"restart": "unless-stopped"}, {}, ("stop-first", "continue")),
    "a server": ({"restart": "always", "expose": [9000]}, {}, STOPS),
    "an extended database": ({"image": "timescale/timescaledb:latest-pg17"}, {}, STOPS),
    "a stock server": ({"image": "redis", "command": "redis-server --save 1"}, {}, STOPS),
    "a job": ({}, {"before": ["web"]}, ("stop-first", "pause")),
    "routed": ({}, ROUTED, STARTS),
    "routed, with a file": ({"volumes": [f"./{MAIN}:/a"]}, ROUTED, STARTS),
    "routed, with data": ({"volumes": ["./data:/a"]}, ROUTED, STOPS),
    "routed, with a VOLUME": ({"image": "wordpress"}, ROUTED, STOPS),
    "routed, with a host port": ({"ports": [{"target": 1, "mode": "host"}]}, ROUTED, STOPS),
    "its own order": ({"deploy": {"update_config": {"order": "stop-first"}}}, ROUTED, STOPS),
}


@pytest.mark.parametrize(("body", "definition", "update"), UPDATES.values(), ids=UPDATES)
def test_a_service_gets_the_update_that_is_safe_for_it(tmp_path, body, definition, update):
    found = service(tmp_path, web(**body), **definition)
    assert (found.update.order, found.update.failure_action) == update
    may_end = update[1] == "continue" and "restart" not in body
    assert (found.rollback.order, found.may_end) == (update[0], may_end)
    is_worker = update[1] == "continue" and not may_end
    assert ("monsterstack.swarm.fails-on-crash" in found.labels) == is_worker


@pytest.mark.parametrize(("edge_only", "errors"), [(False, ["port-taken"]), (True, [])])
def test_a_port_of_the_edge_is_taken_until_the_route_is_edge_only(edge_only, errors):
    labels = routes.labels_of("shop", [{**ROUTES[0], "edge_only": edge_only}])
    document = conversion.completed(FILES["edge-port"][MAIN], {}, {}, {}, {}, labels)
    found = lint.lint(compose.parse(document), "shop", lint.Swarm(stacks=frozenset({"edge"})))
    assert [item.rule for item in found if "edge_only" in item.remedy] == errors


@pytest.mark.parametrize(
    ("public", "more", "remarks"),
    [({}, [], 0), ({"web": [80]}, [], 1), ({}, ["2222:22"], 0), ({"web": [22]}, ["2222:22"], 1)],
)
def test_a_withheld_port_gets_no_advice(tmp_path, public, more, remarks):
    stack = read(tmp_path, web(ports=["8080:80", *more]), routes=ROUTES, public_ports=public)
    assert [found.rule for found in stack.remarks].count("compose-differs") == remarks
