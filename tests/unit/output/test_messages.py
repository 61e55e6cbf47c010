"""Text for people in an installed collection: no ansible.cfg of ours, whatever callback."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

PROJECT = Path(__file__).resolve().parents[3]
REFUSALS = {"one_line": ["it is wrong: 'so'"], "two_lines": ["a first thing", "a second thing"]}
# A module without an action of its own, one that waits on the manager, and the locks.
FAILING: dict[str, dict[str, Any]] = {
    "_swarm": {"call": "update_nodes", "arguments": {"nodes": [{"hostname": "w1"}]}},
    "_node_drain": {"call": "drain_node", "arguments": {"node": "w1"}},
    "_stack_lock": {"scope": "cluster", "state": "taken"},
}
INVENTORY = {
    # Two refusals, so that the text has more than one line.
    "managers": {
        "hosts": {
            "a": {"ansible_host": "192.0.2.1", "zone": "a"},
            "b": {"ansible_host": "192.0.2.1", "zone": "a", "node_availability": "away"},
        }
    },
    # Each kind of message has a host of its own, so that one run goes on after a failure.
    "speakers": {
        "hosts": {
            "reporter": {"lines": ["first\nsecond", "  third, changed=7"]},
            **{host: {"lines": lines} for host, lines in REFUSALS.items()},
            **{module: {} for module in FAILING},
        },
        "vars": {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "socket": "unix:///nowhere.sock",
        },
    },
}
LINES = [
    "b/ansible_host: 192.0.2.1 is the address of a too. Give each node its own. [inventory-hosts]",
    "b/node_availability: 'away' is not an availability. Use one of active, pause, drain. "
    "[inventory-hosts]",
]

SAYING = [{"monsterstack.swarm.say": {"refuse": True, "lines": "{{ lines }}"}}]
TELLING = {
    "monsterstack.swarm.say": {
        "lines": "rescued {{ ansible_failed_result.msg }} {{ ansible_failed_result.findings }}"
    }
}
RESCUED = [
    {
        "hosts": "localhost",
        "gather_facts": False,
        "tasks": [
            {"block": SAYING, "rescue": [TELLING]},
            {
                "block": [{"ansible.builtin.include_tasks": "included.yml"}],
                "rescue": [
                    TELLING,
                    {"monsterstack.swarm.say": {"refuse": True, "lines": "the end of it"}},
                ],
            },
        ],
    }
]


def playbook(folder: Path, plays: list[dict[str, Any]], lines: list[str]) -> str:
    """The path of a playbook with these plays, for which `lines` is a variable."""
    path = folder / "playbook.yml"
    path.write_text(json.dumps([{**one, "vars": {"lines": lines}} for one in plays]))
    return str(path)


def play(folder: Path, callback: str, playbook: str) -> subprocess.CompletedProcess[str]:
    """A run in an empty folder, with Ansible's own settings but for the callback."""
    inventory = folder / "inventory" / "hosts.json"
    inventory.parent.mkdir(exist_ok=True)
    inventory.write_text(json.dumps(INVENTORY))
    (folder / "ansible.cfg").touch()  # so that none of the user's is found
    given = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    settings = {
        "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": str(PROJECT / "collections"),
        "ANSIBLE_STDOUT_CALLBACK": callback,
        "ANSIBLE_SSH_EXTRA_ARGS": "-o ProxyCommand=false",  # the managers do not exist
        "NO_COLOR": "1",
    }
    return subprocess.run(
        ["ansible-playbook", "-i", str(inventory), playbook],
        cwd=folder,
        env={**given, **settings},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def speaking(refusals: list[str], modules: list[str]) -> dict[str, Any]:
    """Return a play with a report, these refusals, these failing modules, and who is left."""
    tasks: dict[str, dict[str, Any]] = {
        "reporter": {"monsterstack.swarm.say": {"lines": "{{ lines }}"}},
        **dict.fromkeys(refusals, SAYING[0]),
    }
    for name in modules:
        tasks[name] = {
            f"monsterstack.swarm.{name}": {"docker_host": "{{ socket }}", **FAILING[name]}
        }
    own = [
        {**task, "name": host, "when": f"inventory_hostname == '{host}'"}
        for host, task in tasks.items()
    ]
    left = {"monsterstack.swarm.say": {"lines": "left: {{ ansible_play_hosts | join(', ') }}"}}
    return {"hosts": list(tasks), "gather_facts": False, "tasks": [*own, left]}


def assert_report_is_lines(done: subprocess.CompletedProcess[str], text: str) -> None:
    """Assert that `text` has the report's lines, and that every other speaker has failed."""
    lines = ["first", "second", "  third, changed = 7", "left: reporter"]
    assert [line for line in text.splitlines() if line in lines] == lines, text
    assert not re.search("changed=[1-9]", done.stdout)


def reasons_of(modules: list[str], text: str) -> list[str]:
    """Assert that `text` has one line for each module's failure, and return these lines."""
    lines = [line for line in text.splitlines() if "/nowhere.sock" in line]
    assert [line.partition(": ")[0] for line in lines] == modules, text
    assert all("does not respond" in line for line in lines), text
    return lines


@pytest.mark.extended
@pytest.mark.parametrize(
    ("callback", "modules"),
    [("default", list(FAILING)), ("minimal", []), ("oneline", [])],
    ids=["default", "minimal", "oneline"],
)
def test_each_message_is_printed_once_as_lines(
    tmp_path: Path, callback: str, modules: list[str]
) -> None:
    """Whatever Ansible prints of a failed task itself repeats none of it."""
    plays = [speaking(list(REFUSALS), modules), {"import_playbook": "monsterstack.swarm.preflight"}]
    (tmp_path / "said.yml").write_text(json.dumps(plays))
    done = play(tmp_path, callback, "said.yml")
    assert done.returncode == 2, done.stdout
    assert_report_is_lines(done, done.stdout)
    printed, everything = done.stdout.splitlines(), done.stdout + done.stderr
    for line in (line for lines in REFUSALS.values() for line in lines):
        assert everything.count(line) == 1, done.stdout
        assert line in printed
    reasons_of(modules, everything)
    assert [line for line in printed if line in LINES] == LINES, done.stdout
    assert "\\n" not in done.stdout


@pytest.mark.extended
def test_reports_and_failures_go_to_stderr_with_the_json_callback(tmp_path: Path) -> None:
    (tmp_path / "said.yml").write_text(json.dumps([speaking([], list(FAILING))]))
    done = play(tmp_path, "json", "said.yml")
    assert done.returncode == 2, done.stdout
    assert_report_is_lines(done, done.stderr)
    output = json.loads(done.stdout)
    assert output["stats"]["reporter"]["changed"] == 0
    results = {task["task"]["name"]: task["hosts"] for task in output["plays"][0]["tasks"]}
    messages = [results[module][module]["msg"] for module in FAILING]
    assert messages == reasons_of(list(FAILING), done.stderr)


@pytest.mark.extended
def test_a_rescue_block_can_read_the_findings_of_a_rejection(tmp_path: Path) -> None:
    """Its reader is no callback: the sentences are there, also of tasks that are included."""
    (tmp_path / "included.yml").write_text(json.dumps(SAYING))
    done = play(tmp_path, "minimal", playbook(tmp_path, RESCUED, ["a", "b"]))
    assert done.returncode == 2, done.stdout
    assert done.stdout.splitlines().count("rescued a (and 1 more line) ['a', 'b']") == 2, (
        done.stdout
    )
    # What the rescue itself ends with has nobody to read it but people.
    assert done.stdout.count("the end of it") == 1, done.stdout


@pytest.mark.extended
def test_a_rejection_is_in_the_json_output_and_on_stderr(tmp_path: Path) -> None:
    done = play(tmp_path, "json", "monsterstack.swarm.preflight")
    assert done.returncode == 2, done.stderr
    results = [
        result
        for one in json.loads(done.stdout)["plays"]
        for task in one["tasks"]
        for result in task["hosts"].values()
        if result.get("failed")
    ]
    assert [result["findings"] for result in results] == [LINES]
    assert "\n" not in results[0]["msg"]
    assert [line for line in done.stderr.splitlines() if line in LINES] == LINES
