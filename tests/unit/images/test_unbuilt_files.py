"""A file of secrets that git ignores enters no build, and no service starts without its values."""

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.resolution import sent_paths
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    on_server,
    unbuilt_files,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored
from tests.unit.dialect.test_safe_stacks import describe
from tests.unit.stackfile.test_stack_folders import write

FILES = {
    ".env": "STRIPE_KEY=made-up\n",
    ".gitignore": ".env*\nsecrets/\n",
    "Dockerfile": "FROM python:3\nCOPY . .\n",
}
PASSED = {"env_file": ".env"}
DATABASE = {"db": {"image": "postgres:17", "environment": {"KEY": "${STRIPE_KEY}"}}}
ONLY_CODE = {"Dockerfile": "FROM a\nCOPY src /app"}
SECRET = {"secrets/db": "made-up"}
LOADS = "import dotenv\nkey = os.environ['STRIPE_KEY']\n"


def staged(base, path):
    return {"Dockerfile": f"FROM a\nWORKDIR /app\nCOPY . .\nFROM {base}\nCOPY --from=0 {path} /srv"}


def bundled(steps, package="vite", base="node:26"):
    return {
        ".env": "VITE_API=/api",
        "package.json": f'{{"devDependencies": {{"{package}": "*"}}}}',
        "Dockerfile": f"FROM {base}\nCOPY . .\n{steps}\n",
    }


# Each row: files, the keys of web, further services, the sent secrets, and the findings' levels.
CASES = {
    "passed with env_file": ({}, PASSED, {}, [], []),
    "listed": ({".dockerignore": "!.env"}, {}, {}, [".env"], []),
    "listed by a wildcard": ({".dockerignore": "*\n!*"}, PASSED, {}, [], []),
    "copied by name": ({"Dockerfile": "FROM a\nCOPY .env ."}, {}, {}, [".env"], []),
    "in git": ({".gitignore": ""}, {}, {}, [".env"], []),
    "in git, and not copied": ({".gitignore": ""} | ONLY_CODE, PASSED, {}, [], []),
    "listed, and not copied": ({".dockerignore": "!.env"} | ONLY_CODE, {}, {}, [".env"], []),
    "not passed": ({}, {}, {}, [], ["error"]),
    "not needed": ({".dockerignore": ".env"}, {}, {}, [], []),
    "not copied": (ONLY_CODE, {}, {}, [], []),
    "mounted": ({}, {"volumes": ["./.env:/app/.env:ro"]}, {}, [], []),
    "for another service": ({}, {}, DATABASE, [], []),
    "for another service, and loaded": ({"app.py": LOADS}, {}, DATABASE, [], []),
    "passed and loaded": ({"app.py": LOADS}, PASSED, {}, [], []),
    "passed and opened": ({"app.py": "open('.env')"}, PASSED, {}, [], []),
    "opened among pages": (
        {"app.py": "open('.env')", "index.html": ""},
        PASSED,
        {},
        [],
        ["warning"],
    ),
    "loaded among pages": ({"app.py": LOADS, "index.php": ""}, {}, {}, [], ["error"]),
    "in a subfolder": ({"api/.env": "A=1"}, PASSED, {}, [], ["error"]),
    "with another ending": ({"live.env": "A=1", ".gitignore": "*.env"}, PASSED, {}, [], ["error"]),
    "only process.env": ({"app.js": "const a = process.env;"}, PASSED, {}, [], []),
    "for a bundler": (bundled("RUN npm ci && npm run build"), PASSED, {}, [], ["error"]),
    "for a bundler in a script": (bundled("RUN ./release.sh"), PASSED, {}, [], ["error"]),
    "for a bundler in an earlier stage": (
        bundled("RUN yarn dist\nFROM nginx\nCOPY --from=0 /dist /srv"),
        PASSED,
        {},
        [],
        ["error"],
    ),
    "for a bundler, and only installed": (bundled("RUN npm ci --omit=dev"), PASSED, {}, [], []),
    "for a bundler that is not there": (bundled("RUN npm run build", "tsx"), PASSED, {}, [], []),
    "for another image's bundler": (
        bundled("RUN apt-get install build-essential && make build", base="python:3"),
        PASSED,
        {},
        [],
        [],
    ),
    "only in a stage before a web server": (staged("nginx", "/app/public"), {}, {}, [], []),
    "only in an unrelated stage": ({"Dockerfile": "FROM a\nCOPY . .\nFROM b"}, {}, {}, [], []),
    "taken from a stage": (staged("nginx", "/app"), {}, {}, [], ["error"]),
    "perhaps in a stage's result": (staged("node", "/app/out"), {}, {}, [], ["error"]),
    "a second env file": ({".env.local": "A=1"}, PASSED, {}, [], ["error"]),
    "another name": ({".env.prod": "A=1"}, {"env_file": [".env", ".env.prod"]}, {}, [], []),
    "a secret": (SECRET | {"app.py": "open('/run/secrets/db')"}, PASSED, {}, [], []),
    "an opened secret": (SECRET | {"app.py": "open('secrets/db')"}, PASSED, {}, [], []),
}


@pytest.mark.parametrize(("files", "web", "others", "sent", "levels"), CASES.values(), ids=CASES)
def test_an_ignored_file_stays_out_unless_it_is_listed(tmp_path, files, web, others, sent, levels):
    document = {"services": {"web": {"build": ".", **web}, **others}}
    if "secrets/db" in files:
        document["secrets"] = {"db": {"file": "secrets/db"}}
        document["services"]["web"]["secrets"] = ["db"]
    write(tmp_path, FILES | files | {"compose.yml": yaml.safe_dump(document)})
    (tmp_path / "stacks/shop").mkdir(parents=True)
    definition = {"dialect": "compose", "files": ["../../compose.yml"]}
    described = describe(tmp_path / "stacks/shop", definition)
    assert described.findings == []
    paths = sent_paths(tmp_path, withheld=described.definition.build["web"].get("withheld", ()))
    assert [path for path in paths if ".env" in path or path.startswith("secrets")] == sent
    assert [remark.level for remark in described.remarks if remark.rule == "env-built"] == levels


@pytest.mark.parametrize(
    ("last", "lacking", "remedy"),
    [
        ("", "APP_KEY, VITE_API", "VITE_API with `build.args` and the others with `env_file`"),
        ("FROM nginx\nCOPY --from=0 /public /srv", "VITE_API", "the values with `build.args`"),
    ],
)
def test_only_a_bundlers_variables_go_into_the_arguments(tmp_path, last, lacking, remedy):
    files = bundled(f"RUN npm run build\n{last}") | {".env": "APP_KEY=made-up\nVITE_API=/api"}
    write(tmp_path, FILES | files | {"compose.yml": "services: {web: {build: .}}"})
    (tmp_path / "stacks/shop").mkdir(parents=True)
    definition = {"dialect": "compose", "files": ["../../compose.yml"]}
    remarks = describe(tmp_path / "stacks/shop", definition).remarks
    (found,) = (remark for remark in remarks if remark.rule == "env-built")
    assert found.problem.endswith(f"would lack {lacking}")
    assert found.remedy.startswith(f"Pass {remedy}")


ARGUMENT = {"VITE_API": "${VITE_API}"}
RUNS = "RUN npm run build"
OWN, OTHER = "VITE_API=/api", "VITE_API=/live"
LISTED = {".dockerignore": "!.env"}
# Each row: the Dockerfile's last lines, files, `args`, the vault's .env, and a part of the remedy.
BUILT = {
    "an argument": (f"ARG VITE_API\n{RUNS}", {}, ARGUMENT, OTHER, None),
    "from a base stage": (f"FROM a AS b\nARG VITE_API\nFROM b\n{RUNS}", {}, ARGUMENT, OTHER, None),
    "without ARG": (RUNS, {}, ARGUMENT, OTHER, "needs `ARG VITE_API`"),
    "ARG too late": (f"{RUNS}\nARG VITE_API", {}, ARGUMENT, OTHER, "needs `ARG VITE_API`"),
    "ARG in another stage": (
        f"ARG VITE_API\nFROM a\n{RUNS}",
        {},
        ARGUMENT,
        OTHER,
        "`ARG VITE_API`",
    ),
    "an empty argument": (f"ARG VITE_API\n{RUNS}", {}, {"VITE_API": ""}, OTHER, "env set"),
    "only in the vault": (RUNS, {".env": None}, {}, OTHER, "`VITE_API: ${VITE_API}`"),
    "listed, and equal": (RUNS, LISTED, {}, OWN, None),
    "listed, and different": (RUNS, LISTED, {}, OTHER, "Delete the line"),
    "listed, with other secrets": (RUNS, LISTED, {}, f"{OWN}\nKEY=live", "Delete the line"),
    "listed, and missing": (RUNS, LISTED | {".env": None}, {}, OWN, "Delete the line"),
    "copied by name": (f"COPY .env .\n{RUNS}", {}, {}, OTHER, "out of the COPY"),
    "in git, and different": (RUNS, {".gitignore": ""}, {}, OTHER, "`build.args`"),
    "in git, and passed": (f"ARG VITE_API\n{RUNS}", {".gitignore": ""}, ARGUMENT, OTHER, None),
    "in git, with other secrets": (RUNS, {".gitignore": ""}, {}, f"{OWN}\nKEY=live", None),
}


@pytest.mark.parametrize(("steps", "files", "args", "vault", "remedy"), BUILT.values(), ids=BUILT)
def test_a_build_gets_productions_values_or_is_rejected(
    tmp_path, steps, files, args, vault, remedy
):
    services = {"web": {"build": {"context": ".", "args": args}, **PASSED}}
    files = FILES | bundled(steps) | files | {"compose.yml": yaml.safe_dump({"services": services})}
    write(tmp_path, {name: text for name, text in files.items() if text is not None})
    home = tmp_path / "stacks/shop"
    home.mkdir(parents=True)
    stored, definition = Stored.of(home, {".env": vault}), {"files": ["../../compose.yml"]}
    plain = on_server.read(home, Definition(dialect="compose", **definition), {}, "shop", stored)
    build = {**plain.read.builds["web"], "context": "."}
    given = plain.read.document["services"], plain.env_files, plain.uses
    found = unbuilt_files.guarded({"web": build}, stored, *given)[1]
    assert [remedy in one.remedy for one in found] == ([True] if remedy else []), found
    assert "!.env" not in str(found)
    assert build["args"] != {"VITE_API": "/api"}


def test_a_template_builds_without_an_ignored_dotenv(tmp_path):
    files = {f"app/{name}": text for name, text in FILES.items()}
    write(tmp_path, files | {"stacks/shop/compose.yml.j2": "services: {}"})
    build = {"web": {"context": "app", "repository": "shop/web"}}
    described = describe(tmp_path / "stacks/shop", {"build": build})
    assert described.definition.build["web"]["withheld"] == [".env"]
    assert [remark.rule for remark in described.remarks] == ["env-built"]


LIVE = "STRIPE_KEY=for-production\n"
OPENS = {"app.py": "open('.env.production')"}
# Each row: files on the disk, the vault's texts, and the files that each service gets.
OPENED = {
    "from the disk": ({"app.py": LOADS}, {}, {"/app/.env": FILES[".env"]}),
    "from the vault": ({"app.py": LOADS}, {".env": LIVE}, {"/app/.env": LIVE}),
    "in git too": ({"app.py": LOADS, ".gitignore": ""}, {".env": LIVE}, {"/app/.env": LIVE}),
    "only in git": ({"app.py": LOADS, ".gitignore": ""}, {}, {}),
    "by its name": (OPENS | {".env.production": LIVE}, {}, {"/app/.env.production": LIVE}),
    "in a clone": (OPENS, {".env.production": LIVE}, {"/app/.env.production": LIVE}),
    "not opened": ({}, {".env": LIVE}, {}),
    "excluded": ({"app.py": LOADS, ".dockerignore": ".env"}, {".env": LIVE}, {}),
    "among pages": ({"app.py": LOADS, "index.html": ""}, {".env": LIVE}, {}),
    "in a web server": ({"app.py": LOADS, "Dockerfile": "FROM nginx\nCOPY . /srv"}, {}, {}),
    "empty": ({"app.py": LOADS}, {".env": ""}, {}),
}


@pytest.mark.parametrize(("files", "vault", "expected"), OPENED.values(), ids=OPENED)
def test_an_opened_file_arrives_as_a_secret(tmp_path, files, vault, expected):
    services = {"web": {"build": ".", "image": "shop"}, "worker": {"image": "shop"}}
    recipe = {"Dockerfile": "FROM python:3\nWORKDIR /app\nCOPY . .\n"}
    write(
        tmp_path, FILES | recipe | files | {"compose.yml": yaml.safe_dump({"services": services})}
    )
    home = tmp_path / "stacks/shop"
    home.mkdir(parents=True)
    definition = Definition(dialect="compose", files=["../../compose.yml"])
    plain = on_server.read(home, definition, {}, "shop", Stored.of(home, vault))
    for body in plain.read.document["services"].values():
        mounts = body.get("secrets", ())
        assert {use["target"]: plain.read.secrets[use["source"]] for use in mounts} == expected
    storable = {f"/app/{file.path.name}" for file in plain.value_files}
    assert storable >= expected.keys()
