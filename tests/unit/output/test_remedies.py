"""Destructive advice: each such command in a message or a page has a test that shows it is safe.

Also: the playbooks that are documented as read-only contain no task that changes a host.
"""

import ast
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.unit.playing import ansible_playbook

ROOT = Path(__file__).resolve().parents[3]
REMEDIES: dict[str, dict[str, Any]] = yaml.safe_load((ROOT / "tests/unit/remedies.yml").read_text())
# Keys of tasks, and of findings built in YAML, whose texts people read.
SPOKEN = ("fail_msg", "lines", "msg", "problem", "remedy")
DOCUMENTATION = ("DOCUMENTATION", "EXAMPLES", "RETURN")
KINDS = "node|service|swarm|config|secret|volume|network|system|stack|image|container|builder"
VERBS = (
    "rm|ls|ps|df|prune|demote|promote|update|leave|join|init|ca|unlock-key|unlock|save|load|info|stats|"
    "commit|kill|stop|restart|inspect|logs|scale|rollback|deploy|create|pull|push|tag|login"
)
FLAGS = r"(?: (?:--(?:force|rotate|all|volumes|label-add|label-rm)\b|-[afv]+\b))*"
DOCKER = re.compile(rf"\bdocker (?:(?:{KINDS}) )?(?:{VERBS})\b{FLAGS}")
# What is run in a container is the command there.
EXEC = re.compile(r"\bdocker exec (?:-\w+ )*[\w…]+ (\w+)|\b(docker exec)\b(?! (?:-\w+ )*[\w…]+ \w)")
SHELL = re.compile(
    r"\b(?:systemctl (?:re)?(?:start|stop|load) docker|journalctl -u docker|rm -\w+|rmdir|mkfs|"
    r"dd if|truncate|cp -a|iptables -[FX]|nft flush)\b"
)
# What takes something away, or does not ask.
WEIGHTY = re.compile(
    r"--(force|rotate|all|volumes)|\b(rm|rmdir|prune|leave|restart|stop)\b|--label|cp -a|"
    r"mkfs|dd if|truncate|iptables|nft flush|"
    r"-e (aside|data|dead|force|new_credentials|release_lock|confirm|volumes|swarm|without)\b"
)
# Words of the command line; those that are weighty also without `-e` before them.
WORD = re.compile(
    r"(?:-e ['\"{ ]*([a-z_]+)=|(?<![\w-])(aside|data|dead|force|new_credentials|volumes|swarm)="
    r"(?=true|lost))(lost)?"
)
# The same words as options of the command monsterstack.
SUBCOMMAND = re.compile(r"\bmonsterstack [^`\n]*")
OPTION = re.compile(r" --([a-z-]+)(?:[ =](lost))?")


def commands(text: str) -> Iterator[str]:
    """The commands in a text, without what differs from case to case."""
    yield from DOCKER.findall(text)
    yield from (f"docker exec {what}".strip() for what, _bare in EXEC.findall(text))
    yield from SHELL.findall(text)
    for name, value in OPTION.findall(" ".join(SUBCOMMAND.findall(text))):
        yield f"-e {name.replace('-', '_')}={value}".rstrip("=")
    for typed, bare, value in WORD.findall(text):
        yield f"-e {typed or bare}={value}".rstrip("=")


def texts_of_python(path: Path) -> Iterator[str]:
    """The strings of a source, without documentation."""
    tree = ast.parse(path.read_text(encoding="utf-8"))
    left_out: set[int] = set()
    for node in ast.walk(tree):
        if isinstance(node, ast.Expr):  # a docstring
            left_out.add(id(node.value))
        if isinstance(node, ast.Assign):
            names = {getattr(target, "id", "") for target in node.targets}
            if names & set(DOCUMENTATION):
                left_out |= {id(inner) for inner in ast.walk(node)}
        if isinstance(node, ast.JoinedStr):
            # The pieces of one text, with a hole where a value stands: `docker node rm {id}`.
            left_out |= {id(piece) for piece in node.values}
            yield "".join(str(getattr(piece, "value", "…")) for piece in node.values)
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and id(node) not in left_out:
            yield str(node.value)


def texts_of_yaml(part: Any) -> Iterator[str]:
    if isinstance(part, dict):
        for key, value in part.items():
            if key in SPOKEN:
                yield str(value)
            yield from texts_of_yaml(value)
    if isinstance(part, list):
        for one in part:
            yield from texts_of_yaml(one)


def messages() -> Iterator[tuple[str, str]]:
    """The file and the text of everything that a run may say."""
    for path in sorted(ROOT.glob("plugins/**/*.py")):
        yield from ((str(path.relative_to(ROOT)), text) for text in texts_of_python(path))
    parts = ("playbooks/**/*.yml", "roles/*/tasks/*.yml", "roles/*/vars/*.yml")
    for path in sorted(path for part in parts for path in ROOT.glob(part)):
        yield from ((str(path.relative_to(ROOT)), text) for text in texts_of_yaml(load(path)))


def collected() -> dict[str, set[str]]:
    """The files that advise each destructive command."""
    found: dict[str, set[str]] = {}
    for file, text in messages():
        for command in commands(text):
            found.setdefault(command, set()).add(file)
    for path in [ROOT / "README.md", *sorted(ROOT.glob("docs/*.md"))]:
        for command in commands(path.read_text(encoding="utf-8")):
            found.setdefault(command, set()).add(str(path.relative_to(ROOT)))
    return {command: files for command, files in found.items() if WEIGHTY.search(command)}


def test_every_destructive_command_in_advice_is_listed_in_remedies_yml() -> None:
    found = collected()
    assert "docker swarm leave --force" in found
    missing = {command: sorted(by) for command, by in found.items() if command not in REMEDIES}
    assert not missing, "a row in tests/unit/remedies.yml names the test that shows each is safe"
    assert not set(REMEDIES) - set(found), "no page and no message advises these"


@pytest.mark.parametrize("command", sorted(REMEDIES))
def test_each_remedy_names_an_existing_test(command: str) -> None:
    entry = REMEDIES[command]
    (kind,) = {*entry} - {"where"}
    assert kind in ("test", "destroys", "compared")
    assert kind == "test" or "where" not in entry, "no message may advise what destroys on purpose"
    file, name = entry[kind].split("::")
    assert f"def {name}(" in (ROOT / file).read_text(encoding="utf-8")


def test_a_message_gives_destructive_advice_only_where_it_was_tested() -> None:
    """Another place needs another proof: add it to `where` with the test that obeys it there."""
    untested = [
        f"{file}: {command}"
        for command, files in collected().items()
        for file in sorted(files)
        if not file.endswith(".md") and file not in REMEDIES.get(command, {}).get("where", ())
    ]
    assert not untested


def test_destructive_playbook_advice_is_a_complete_command() -> None:
    """Only a command that begins with `ansible-playbook` gets the run's inventory and stack
    (advice.py). Any other would use the default inventory, which may have the same node names, so a
    message about another swarm says whose inventory is meant."""
    harmful = re.compile(
        r"(?<!ansible-playbook playbooks/)(?<!that swarm's inventory: playbooks/)"
        r"\b(?:maintenance|node_remove|node_replace|recover_quorum|rollback)[.]yml -e"
    )
    assert not [(file, found) for file, text in messages() for found in harmful.findall(text)]


# What is said to read only

READ_ONLY = (
    "audit.yml",
    "doctor.yml",
    "help.yml",
    "locks.yml",
    "logs.yml",
    "probe.yml",
    "releases.yml",
    "stats.yml",
    "status.yml",
)
# Modules of ansible-core that change nothing on a host, and those that may write on the controller.
INCLUDE = {"import_tasks", "include_tasks"}
ROLES = {"import_role", "include_role"}
PURE = {"add_host", "assert", "fail", "meta", "set_fact", *INCLUDE}
ON_CONTROLLER = {"copy", "file"}
# The calls that only read, of modules that have others too.
READING = {
    "_containers": ("read_logs", "read_stats", "find"),
    "_patches": ("list_pending",),
    "_registry_logins": ("check",),
    "_stack_release": ("read",),
}
KEYWORDS = frozenset(
    [
        "name",
        "when",
        "vars",
        "register",
        "tags",
        "loop",
        "loop_control",
        "run_once",
        "delegate_to",
        "become",
        "until",
        "retries",
        "delay",
        "check_mode",
        "changed_when",
        "async",
        "poll",
        "ignore_unreachable",
        "no_log",
        "block",
        "rescue",
        "always",
    ]
)
# An input of a role that a playbook gives where it means to do more than look.
WISH = re.compile(r"^(\w+)(?: [|] length > 0)?(?= and |$)")


def load(path: Path) -> Any:
    return yaml.safe_load(path.read_text(encoding="utf-8"))


WISHES = {
    name
    for path in ROOT.glob("roles/*/defaults/main.yml")
    for name, value in load(path).items()
    if value in (False, "")
}


def skipped(task: dict[str, Any], known: set[str]) -> bool:
    """Whether a task does nothing while these inputs and no word of `-e` are given."""
    for text in task["when"] if isinstance(task.get("when"), list) else [task.get("when", "")]:
        found = WISH.match(str(text))
        if found and found[1] in WISHES - known:
            return True
        if re.fullmatch(r"\w+ is defined", str(text)) and str(text).split()[0] in WORDS:
            return True
    return False


def changing(
    playbook: str, known: frozenset[str] = frozenset(), groups: set[str] | None = None
) -> list[str]:
    """The tasks of a playbook that may change a host, typed without further words.

    `groups` are those that the plays before it have made; its own are added.
    """
    found: list[str] = []
    groups = set() if groups is None else groups
    for play in load(ROOT / "playbooks" / playbook):
        if imported := play.get("ansible.builtin.import_playbook"):
            found += changing(imported, known | frozenset(play.get("vars", {})), groups)
            continue
        needed = re.search(r"'(\w+)' in groups", play["hosts"])
        if needed and needed[1] not in groups:
            continue
        here = play.get("connection") == "local" or play["hosts"] == "localhost"
        inside = {*known, *play.get("vars", {})}
        for role in play.get("roles", []):
            path = ROOT / "roles" / role["role"].rpartition(".")[2] / "tasks/main.yml"
            given = inside | set(role)
            found += changing_tasks(load(path), str(path), given, here, groups, path.parent)
        for part in ("pre_tasks", "tasks", "post_tasks", "handlers"):
            found += changing_tasks(play.get(part, []), playbook, inside, here, groups)
    return found


def changing_tasks(
    tasks: list[dict[str, Any]],
    file: str,
    known: set[str],
    here: bool,
    groups: set[str],
    folder: Path = ROOT / "playbooks",
) -> list[str]:
    found: list[str] = []
    for task in tasks:
        if skipped(task, known):
            continue
        for part in ("block", "rescue", "always"):
            found += changing_tasks(task.get(part, []), file, known, here, groups, folder)
        modules = set(task) - KEYWORDS
        for module in modules:
            args, short = task[module], module.rpartition(".")[2]
            if short in INCLUDE:
                name = args["file"] if isinstance(args, dict) else args
                if "{{" in name:
                    found.append(f"{file}: {name}")
                    continue
                path = folder / name
                found += changing_tasks(load(path), str(name), known, here, groups, path.parent)
            if short in ROLES:
                path = ROOT / "roles" / args["name"].rpartition(".")[2] / "tasks"
                if (part := path / args.get("tasks_from", "main.yml")).is_file():
                    found += changing_tasks(load(part), str(part), known, here, groups, path)
                    continue
            # Else it is a host for each of several stacks, which only an inventory makes.
            if short == "add_host" and isinstance(args, dict):
                # A list, or a template that makes one.
                groups |= set(re.findall(r"\w+", str(args["groups"])))
            local = here or task.get("delegate_to") == "localhost"
            if not harmless(module, short, args, local):
                found.append(f"{file}: {task.get('name')}")
    return found


def harmless(module: str, short: str, args: Any, local: bool) -> bool:
    if module == f"ansible.builtin.{short}":
        return short in PURE or (local and short in ON_CONTROLLER)
    if module != f"monsterstack.swarm.{short}":
        return False
    if short == "_stack_lock" and args.get("state") == "read":
        return True
    if short in READING:
        return args["call"] in READING[short]
    sources = [ROOT / "plugins" / kind / f"{short}.py" for kind in ("modules", "action")]
    if short == "_controller":
        sources = [ROOT / "plugins/plugin_utils/calls" / f"{args['call'].partition('.')[0]}.py"]
    texts = [path.read_text(encoding="utf-8") for path in sources if path.exists()]
    return bool(texts) and not any(REPORTS_CHANGE.search(text) for text in texts)


REPORTS_CHANGE = re.compile(r"changed(?:=|\": )(?!False\b)|\bchanged: bool|\b(?:Changed|Report)\(")
WORDS = load(ROOT / "playbooks/vars/words.yml")["words"]
# Each row: a task, and whether it counts as one that may change a host.
TASKS: dict[str, tuple[dict[str, Any], bool]] = {
    "a look": ({"monsterstack.swarm._host_info": {}}, False),
    "a lock": ({"monsterstack.swarm._stack_lock": {"state": "taken"}}, True),
    "the locks": ({"monsterstack.swarm._stack_lock": {"state": "read"}}, False),
    "a lock of a run that means to work": (
        {
            "monsterstack.swarm._stack_lock": {"state": "taken"},
            "when": "preflight_lock | length > 0 and x",
        },
        False,
    ),
    "the same, as this run does": (
        {"monsterstack.swarm._stack_lock": {"state": "taken"}, "when": "preflight_start and x"},
        True,
    ),
    "only with a word": (
        {"monsterstack.swarm._stack_lock": {"state": "freed"}, "when": "release_lock is defined"},
        False,
    ),
    "another condition": ({"ansible.builtin.reboot": {}, "when": "not x | default(false)"}, True),
    "a container's log": ({"monsterstack.swarm._containers": {"call": "read_logs"}}, False),
    "a container's command": ({"monsterstack.swarm._containers": {"call": "execute"}}, True),
    "a command": ({"ansible.builtin.command": "true"}, True),
    "a file of a host": ({"ansible.builtin.copy": {}}, True),
    "a file of the controller": (
        {"ansible.builtin.copy": {}, "delegate_to": "localhost"}, False
    ),
    "in a block": ({"block": [{"ansible.builtin.apt": {}}]}, True),
    "a role": ({"ansible.builtin.include_role": {"name": "x"}}, True),
    "a part of a role that looks": (
        {"ansible.builtin.import_role": {"name": "x.preflight", "tasks_from": "answering.yml"}},
        False,
    ),
    "a part of a role that works": (
        {"ansible.builtin.import_role": {"name": "x.docker_engine", "tasks_from": "upgrade.yml"}},
        True,
    ),
    "a module that reports changes": ({"monsterstack.swarm._node_drain": {}}, True),
    "a module that returns Changed": ({"monsterstack.swarm._ports": {}}, True),
    "a function that prints": (
        {"monsterstack.swarm._controller": {"call": "status_report.print_status"}}, False
    ),
    "a function that starts a release": (
        {"monsterstack.swarm._controller": {"call": "further_releases.rehearse"}}, True
    ),
}  # fmt: skip


@pytest.mark.parametrize(("task", "counts"), TASKS.values(), ids=TASKS)
def test_the_scanner_distinguishes_changing_tasks_from_read_only_ones(
    task: dict[str, Any], counts: bool
) -> None:
    assert bool(changing_tasks([task], "x", {"preflight_start"}, False, set())) == counts


@pytest.mark.parametrize("playbook", READ_ONLY)
def test_a_read_only_playbook_changes_no_host(playbook: str) -> None:
    assert not changing(playbook)


@pytest.mark.parametrize("playbook", ["site.yml", "maintenance.yml", "teardown.yml", "lint.yml"])
def test_the_scanner_finds_changing_tasks_in_playbooks_that_have_them(playbook: str) -> None:
    assert changing(playbook)


@pytest.mark.parametrize("playbook", ["in_turn.yml", "release.yml"])
def test_an_internal_playbook_runs_no_task_on_its_own(playbook: str, tmp_path: Path) -> None:
    variables = {"ansible_connection": "local", "ansible_become": False}
    groups = {group: {"hosts": {f"{group[0]}1": variables}} for group in ("managers", "workers")}
    inventory = tmp_path / "hosts.json"
    inventory.write_text(json.dumps(groups))
    done = ansible_playbook("-i", inventory, f"playbooks/{playbook}")
    assert done.returncode == 0, done.stdout
    assert "TASK [" not in done.stdout, done.stdout


TEXTS = {
    "holes": ("run 'docker swarm leave --force' on w1", ["docker swarm leave --force"]),
    "a sentence": ("docker stats shows what uses it", ["docker stats"]),
    "words": (
        "node_replace.yml -e node=w1 -e data=lost",
        ["-e node", "-e data=lost"],
    ),
    "in a container": (
        "docker exec CONTAINER cat /x; docker exec -it c1 rm -rf /data",
        ["docker exec cat", "docker exec rm", "rm -rf"],
    ),
    "with flags": ("docker system prune --all --volumes", ["docker system prune --all --volumes"]),
    "none": ("Docker Engine; the compose.yml of a stack", []),
}


@pytest.mark.parametrize(("text", "expected"), TEXTS.values(), ids=TEXTS)
def test_the_scanner_extracts_commands_from_text(text: str, expected: list[str]) -> None:
    assert list(commands(text)) == expected
