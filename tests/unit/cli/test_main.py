"""The command monsterstack: with a stand-in for ansible-playbook, and with Ansible at the end."""

import json
import os
import pty
import re
import shlex
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.parsing.splitter import parse_kv
from click.shell_completion import ShellComplete
from click.testing import CliRunner

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import refusals
from monsterstack.collection import (
    BUNDLED,
    COLLECTION,
    TABLE,
    Invocation,
    is_flag,
    option_name,
    reworded,
    subcommands,
    version,
)
from monsterstack.main import application
from tests.unit.playing import PROJECT

PLAYBOOKS = sorted(set(subcommands()) - {"help.yml"})
# Preflight rejects a loopback address. The local connection never uses this one.
HOSTS = """
managers: {hosts: {m1: {ansible_connection: local, ansible_host: 192.0.2.11}}}
workers: {children: {east: {hosts: {w1: {ansible_connection: local, ansible_host: 192.0.2.21}}}}}
"""
starts_ansible = pytest.mark.waits


def write(path, text=""):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    """Work in a small project, without the developer's own Ansible settings."""
    root = tmp_path.resolve() / "project"
    write(root / "ansible.cfg", "[defaults]\ninventory = inventory\n")
    write(root / "inventory/hosts.yml", HOSTS)
    write(root / "stacks/shop/docker-stack.yml", "services: {web: , worker: }\nvolumes: {data: }")
    write(root / "stacks/blog/docker-stack.yml", "services: {wiki: }")
    write(root / "stacks/blog/definition.yml", "stack_definition: {schedule: {wiki: }}")
    write(root / "stacks/blog/broken.yml", "{")
    root.chmod(0o755)
    for name in [name for name in os.environ if name.startswith("ANSIBLE_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("NO_COLOR", "1")
    monkeypatch.setenv("PYTHONPATH", f"{PROJECT}/cli:{PROJECT}/collections", prepend=os.pathsep)
    monkeypatch.setattr("monsterstack.project.GLOBAL_CONFIGS", ["~/.ansible.cfg"])
    monkeypatch.chdir(root)
    return root


def invoke(line):
    """Run the command in this process, and return what it would have started."""
    run = SimpleNamespace(playbook=None, variables={})

    def execve(_program, argv, env):
        run.playbook = argv[1].removeprefix("monsterstack.swarm.")
        run.arguments, run.env, run.cwd = argv[2:], env, Path.cwd()
        for value in (argv[index + 1] for index, word in enumerate(argv) if word == "-e"):
            run.variables |= json.loads(value) if value.startswith("{") else parse_kv(value)
        sys.exit(0)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(os, "execve", execve)
        patch.setattr("monsterstack.live.reports.serve", lambda *_: None)  # test_reports.py has it
        patch.chdir(Path.cwd())
        result = CliRunner().invoke(application(), line, catch_exceptions=False)
    run.code, run.output = result.exit_code, result.output
    return run


def start(*words, program=("-P", "-m", "monsterstack"), stdin=subprocess.DEVNULL):
    command = [sys.executable, *program, *words]
    return subprocess.run(
        command,
        stdin=stdin,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=600,
        check=False,
    )


LINES = {
    "apply": ("site", {}),
    "site": ("site", {}),
    "init . --host a@b --host c:22": ("init", {"dir": ".", "host": "a@b,c:22"}),
    "scale web=2 email=3": ("scale", {"web": "2", "email": "3"}),
    "rolling-update --no-build": ("rolling_update", {"build": "false"}),
    "deploy --tag 2.10 --canary": ("rolling_update", {"tag": "2.10", "canary": "true"}),
    "deploy --services a --services b,c": ("rolling_update", {"services": "a,b,c"}),
    "rollback": ("rollback", {"release": "previous"}),
    "rollback 3": ("rollback", {"release": "3"}),
    """rollback -e '{"release": 3}'""": ("rollback", {"release": 3}),
    "scale force=1": ("scale", {"service": "force", "replicas": "1"}),
    "scale web=6 worker=2": ("scale", {"web": "6", "worker": "2"}),
    "node remove w1 w2 --dead": ("node_remove", {"node": "w1,w2", "dead": "true"}),
    "maintenance-page on": ("maintenance_page", {"state": "on"}),
    "logs web -n 5 -s shop": ("logs", {"service": "web", "lines": "5", "stack": "shop"}),
    "exec web --dry-run -- rm -v -- 'a b' $X": (
        "exec",
        {"service": "web", "cmd": "rm -v -- 'a b' '$X'"},
    ),
    "teardown shop": ("teardown", {"stack": "shop"}),
    "teardown --yes": ("teardown", {}),
    "teardown shop --yes": ("teardown", {"stack": "shop", "confirm": "shop"}),
    "teardown shop -y --confirm blog": ("teardown", {"stack": "shop", "confirm": "blog"}),
}


@pytest.mark.parametrize("line", LINES)
def test_a_command_starts_its_playbook_with_the_right_variables(line):
    run = invoke(line)
    assert (run.playbook, run.variables) == LINES[line], run.output


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_every_variable_is_an_option(playbook):
    command = subcommands()[playbook]
    words, expected = command.name.split(), {}
    for name, word in command.variables.items():
        if playbook != "init.yml" or not word.inventory:
            expected[name] = "true" if word.kind == "bool" else [*word.one_of, "7"][0]
            words += [option_name(name), *([] if is_flag(name) else [expected[name]])]
    run = invoke(words)
    assert (f"{run.playbook}.yml", run.variables) == (playbook, expected), run.output
    assert playbook in invoke(f"help {command.name}").output


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_the_subcommand_table_matches_each_playbooks_variables(playbook):
    command = subcommands()[playbook]
    named = {*command.arguments, *command.defaults, *command.explains, *command.asks_if}
    assert named | set(command.reads_if) <= set(command.variables)
    assert {name for word in command.variables.values() for name in word.affects} <= {*PLAYBOOKS}
    for name, values in command.suggests.items():
        for value in values:
            typed = {**dict.fromkeys(command.required, "x"), name: value}
            asked = refusals.Asked(typed, refusals.Stack("shop"))
            assert not refusals.refusals(Path(playbook).stem, asked)


@pytest.mark.parametrize(
    ("reading", "changing"),
    [
        ("status", "apply"),
        ("jobs", "jobs run wiki"),
        ("locks", "locks --release-lock shop"),
        ("volume backup list", "volume backup"),
    ],
)
def test_only_a_command_that_reads_is_quiet(reading, changing):
    sent = [json.loads(invoke(line).env["MONSTERSTACK_INVOCATION"]) for line in (reading, changing)]
    assert [invocation["quiet"] for invocation in sent] == [True, False]


@pytest.mark.parametrize(
    ("option", "listed", "hidden"),
    [
        ("--backup-keep", "backup", "deploy"),
        ("--probe-rate", "deploy", "logs"),
        ("--dry-run", "deploy", "releases"),
    ],
)
def test_help_lists_only_options_with_an_effect(option, listed, hidden):
    assert option in invoke(f"help {listed}").output
    assert option not in invoke(f"help {hidden}").output


def test_help_ends_with_the_folder_of_the_manual():
    folder = Path(invoke("help").output.splitlines()[-1].strip())
    assert (folder / "nodes.md").samefile(PROJECT / "docs/nodes.md")


REJECTED = {
    "deplyo": "'deploy'",
    "node remvoe w1": "'remove'",
    "help rollbak": "'rollback'",
    "deploy 2.0": "deploy --tag 2.0",
    "deploy --cannary": "--canary",
    "rollback --tag 2": "--tag",
    "deploy --serial 0": "--serial",
    "deploy --tag '{{ 1 }}'": "--tag",
    "deploy --tag 1 --tag 2": "--tag",
    "deploy -i ''": "-i",
    "stop shop --stack blog": "--stack",
    "teardown -e volumes=true": "--volumes",
    "maintenance reboot ''": "NODE:",
    "maintenance reboot w1 ''": "NODE:",
    "restart ''": "SERVICE:",
    "node remove": "NODE",
    "exec web rm -v x": "--",
    "exec web ls -l": "--",
    "exec web --": "CMD",
    "exec web --cmd ls --node w1": "--node",
    "run web rm -i x": "--",
    "run web": "CMD",
    "shell ../web": "SERVICE:",
    "ps -s ''": "--stack",
    "ps -e stack=blog": "--stack",
    "logs -f --since yesterday": "--since",
    "forward db 70000": "70000",
    "forward db x:80": "'x:80'",
    "scale": "SERVICE=REPLICAS",
    "scale web": "SERVICE=REPLICAS",
    "scale web=0": "9999",
    "scale web=1 web=2": "web",
    "scale web=1 force=1": "force",
}


@pytest.mark.parametrize("line", REJECTED)
def test_an_invalid_command_line_starts_no_playbook(line):
    run = invoke(line)
    assert (run.code, run.playbook) == (2, None)
    assert REJECTED[line] in run.output.partition("Error:")[2]


def test_ansible_options_are_passed_to_ansible_playbook():
    run = invoke("apply --dry-run -vv -K --tags images")
    assert run.arguments == ["-K", "--tags=images", "--check", "--diff", "-v"]
    assert shlex.split(run.output) == [
        "ansible-playbook",
        "monsterstack.swarm.site",
        *run.arguments,
    ]


@pytest.mark.parametrize("extra", ["token=hunter2", '{"token": "hunter2"}'])
def test_other_variables_are_passed_and_not_printed(extra):
    run = invoke(["status", "-v", "-e", extra])
    assert run.variables == {"token": "hunter2"}
    assert "hunter2" not in run.output + run.env["MONSTERSTACK_INVOCATION"]


PATHS = {
    "restore a /b ~/c": "archive=HERE/a,/b,~/c",
    "maintenance my.yml": "do=HERE/my.yml",
    "maintenance reboot": "do=reboot",
    "status -i hosts": "HERE/hosts",
    "status -i m1,": "m1,",
    "status -e @more.yml": "@HERE/more.yml",
    "status --vault-id prod@key": "prod@HERE/key",
    "status --vault-id prod@prompt": "prod@prompt",
}


@pytest.mark.parametrize("line", PATHS)
def test_paths_are_relative_to_the_cwd_and_ansible_runs_in_the_project_root(
    line, project, monkeypatch
):
    monkeypatch.chdir("stacks/shop")
    run = invoke(line)
    passed = [*run.arguments, *(f"{name}={value}" for name, value in run.variables.items())]
    assert PATHS[line].replace("HERE", f"{project}/stacks/shop") in passed
    assert run.cwd == project


def test_without_a_project_an_inventory_is_needed(project, tmp_path):
    (project / "ansible.cfg").unlink()
    assert invoke("status").code == 1
    assert invoke("status -i inventory").playbook == "status"
    write(tmp_path / ".ansible.cfg", "[defaults]\ninventory = hosts\nstdout_callback = json")
    assert invoke("status").env["ANSIBLE_STDOUT_CALLBACK"] == "json"


def test_a_broken_configuration_is_reported(project):
    write(project / "ansible.cfg", "inventory")
    assert invoke("status").code == 1


def test_a_world_writable_project_must_be_trusted(project, monkeypatch):
    project.chmod(0o777)
    monkeypatch.chdir("stacks")
    assert invoke("status").code == 1
    monkeypatch.setenv("ANSIBLE_CONFIG", "../ansible.cfg")
    assert invoke("status").cwd == project


def test_the_projects_collection_overrides_the_bundled_one_except_for_init(project, tmp_path):
    def first_copy(line):
        paths = map(Path, invoke(line).env["ANSIBLE_COLLECTIONS_PATH"].split(":"))
        return next(path for path in paths if (path / COLLECTION).is_dir())

    write(tmp_path / ".ansible/collections" / COLLECTION / TABLE)
    assert first_copy("status") == BUNDLED
    write(project / "collections" / COLLECTION / TABLE)
    assert first_copy("status") == project / "collections"
    assert "Warning" in invoke("status").output
    assert first_copy("init .") == BUNDLED


@pytest.mark.parametrize(("pinned", "warns"), [("0.0.1", True), (version(), False)])
def test_another_pinned_version_gives_a_warning(pinned, warns, project):
    write(project / "requirements.yml", f"- ./vendor/monsterstack-swarm-{pinned}.tar.gz")
    assert ("Warning" in invoke("status").output) is warns


# Each row: a line, the user's answer, and the end of the playbook's arguments if it starts.
ANSWERS = [
    ("node remove w1", "y", "node=w1"),
    ("node remove w1", "", None),
    ("node remove w1 --yes", "n", "node=w1"),
    ("node remove w1 --dry-run", "n", "--check --diff"),
    ("deploy --tag 2", "n", "tag=2"),
    ("deploy --recreate db", "n", None),
    ("volume backup list", "n", "do=list"),
    ("volume backup prune", "n", None),
    ("maintenance-page on", "n", None),
    ("maintenance-page off", "n", "state=off"),
    ("volume import uploads", "n", None),
    ("teardown", "shop", "confirm=shop"),
    ("teardown shop", "y", None),
    ("teardown", "y", None),
]


@pytest.mark.parametrize(("line", "answer", "ending"), ANSWERS)
def test_risky_commands_prompt_in_a_terminal_and_return_ansibles_exit_code(
    line, answer, ending, tmp_path
):
    script = write(tmp_path / "bin/command", "from monsterstack.main import main\nmain()")
    write(tmp_path / "bin/ansible-playbook", '#!/bin/sh\necho "$@"\nexit 42').chmod(0o755)
    keyboard, terminal = pty.openpty()
    try:
        os.write(keyboard, f"{answer}\n".encode())
        done = start(*line.split(), program=[script], stdin=terminal)
    finally:
        os.close(keyboard)
        os.close(terminal)
    assert done.returncode == (42 if ending else 1), done.stdout
    assert done.stdout.strip().endswith(ending or "Aborted!")


COMPLETIONS = {
    "dep": ["deploy"],
    "node ": ["remove", "replace"],
    "node remove ": ["m1", "w1"],
    "node remove -i missing ": [],
    "deploy --can": ["--canary", "--canary-seconds"],
    "deploy --stack ": ["blog", "shop"],
    "deploy --services web,wo": ["web,worker"],
    "deploy --probe-from m": ["manager"],
    "logs -s shop ": ["web", "worker"],
    "shell wi": ["wiki"],
    "jobs run w": ["wiki"],
    "forward web 80 --node ": ["m1", "w1"],
    "exec wi": ["wiki"],
    "scale web=1 wo": ["worker="],
    "volume move ": ["data"],
    "volume move data ": ["shared", "m1", "w1"],
}


@pytest.mark.parametrize("line", COMPLETIONS)
def test_shell_completion_offers_commands_options_and_project_names(line):
    *words, last = line.split(" ")
    items = ShellComplete(application(), {}, "monsterstack", "").get_completions(words, last)
    assert [item.value for item in items] == COMPLETIONS[line]


def test_the_command_does_not_import_ansible():
    done = start("help", program=["-X", "importtime", "-m", "monsterstack"])
    imported = {line.rpartition("|")[2].strip() for line in done.stdout.splitlines()}
    assert done.returncode == 0
    assert imported & {"ansible", "jinja2", "click"} == {"click"}


ADVICE = {
    "Run site.yml.": "Run monsterstack apply -i prod.",
    "ansible-playbook monsterstack.swarm.site": "monsterstack apply --stack shop -i prod",
    "'ansible-playbook playbooks/start.yml -e stack=a' does": "'monsterstack start a -i prod' does",
    "node_remove.yml -e node=a,b -e dead=true,": "monsterstack node remove a,b --dead -i prod,",
    "maintenance.yml -e node=w1 -e do=nothing": "monsterstack maintenance nothing w1 -i prod",
    "scale.yml -e web=NUMBER.": "monsterstack scale web=NUMBER --stack shop -i prod.",
    "The playbook status.yml shows": "The command monsterstack status -i prod shows",
    "(-e tag=2.10), or -e build=false.": "(--tag 2.10), or --no-build.",
    "-e state=off, -e cmd='ls -l'": "--state off, --cmd 'ls -l'",
    "with -e node=. Remove -e dead.": "with --node. Remove --dead.",
    "Run it without --check.": "Run it without --dry-run.",
    "ansible-playbook other.yml -e x=1": None,
    "/srv/playbooks/site.yml, site.yml:3, my-site.yml, site.yml.j2, nft --check": None,
}


@pytest.mark.parametrize("text", ADVICE)
def test_advice_about_playbooks_is_rewritten_as_subcommands(text):
    assert reworded(text, Invocation(["-i", "prod"], {"stack": "shop"})) == (ADVICE[text] or text)


@pytest.mark.parametrize("playbook", sorted(set(PLAYBOOKS) - {"init.yml"}))
def test_rewritten_advice_starts_the_same_run(playbook):
    values = {
        name: str(not word.default).lower() if word.kind == "bool" else [*word.one_of, "7"][0]
        for name, word in subcommands()[playbook].variables.items()
    }
    advice = playbook + "".join(f" -e {name}={value}" for name, value in values.items())
    run = invoke(reworded(advice, Invocation()).removeprefix("monsterstack "))
    assert (f"{run.playbook}.yml", run.variables) == (playbook, values), run.output


def test_the_commands_of_the_alerts_work_in_a_project():
    files = Path(__file__).parents[3].glob("stacks/monitoring/*/*.yml")
    rules = "".join(file.read_text() for file in files)
    assert "ansible-playbook" not in rules
    commands = set(re.findall(r"command: monsterstack (.*)", re.sub(r"{{.*?}}", "w1", rules)))
    assert "doctor" in commands
    for command in commands - {"logs alertmanager --stack monitoring"}:  # it starts no playbook
        run = invoke(command + (" --yes" if "maintenance" in command else ""))
        assert run.playbook == command.split()[0], run.output


@starts_ansible
@pytest.mark.extended
def test_a_new_project_works_from_a_subfolder(project, monkeypatch):
    done = start("init", "my shop", "--stack", "shop", "--collection-url", "file:///unused")
    assert done.returncode == 0, done.stdout
    assert "monsterstack apply\n" in done.stdout
    write(project / "my shop/inventory/hosts.yml", HOSTS)
    monkeypatch.chdir("my shop/app")

    done = start("lint", "--offline", "--tag", "2.10", "--render", "a b={c}.yml")
    assert done.returncode == 0, done.stdout
    assert ":2.10" in Path("a b={c}.yml").read_text()

    # If the check were missing, the run must still reach no host.
    unreachable = ["-e", "ansible_connection=ssh", "-e", "ansible_ssh_executable=/bin/false"]
    assert start("scale", "web=2", "queue=3", *unreachable).returncode == 2
    (error,) = json.loads(Path("../artifacts/scale/result.json").read_text())["errors"]
    assert error.startswith("queue:")


ECHO = """
- import_playbook: monsterstack.swarm.options
- hosts: localhost
  gather_facts: false
  tasks:
    - monsterstack.swarm.say:
        lines: "{{ lookup('monsterstack.swarm._typed_phrase', 'grep') }}"
        quoted: true
    - advise:
"""
ADVISE = """
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        self._display.warning("Run audit.yml.")
        return {"failed": True, "msg": "Run locks.yml.", "warnings": ["Run doctor.yml."]}
"""


@starts_ansible
def test_a_phrase_reaches_ansible_verbatim_and_its_advice_is_rewritten(project):
    phrase = """a=b  {{ 6 * 7 }} {% "it's" \\n é 🐳 site.yml -e tag=1"""
    run = invoke(["logs", "--grep", phrase])
    write(project / "action_plugins/advise.py", ADVISE)
    command = ["ansible-playbook", write(project / "echo.yml", ECHO), *run.arguments]
    done = subprocess.run(
        command, env=run.env, input="", capture_output=True, text=True, timeout=600, check=False
    )
    output = done.stdout + done.stderr
    assert phrase in output.splitlines()
    assert " -vv " in output
    for name in ("audit", "locks", "doctor"):
        assert output.count(f"monsterstack {name}") == 1, output
        assert f"{name}.yml" not in output
