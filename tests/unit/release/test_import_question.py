"""The question about local data comes before the build, once, and "no" starts without the data."""

import os
import pty
import select
import subprocess
from types import SimpleNamespace

import pytest
from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive

from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import (
    ReleaseRequest,
    StackConfig,
    StackState,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import import_question
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.import_question import (
    Answers,
)
from tests.unit import stand_ins
from tests.unit.release import test_recordings as recordings

RULE = "data-not-imported"


class Terminal:
    """Each prompt gets the next line, or raises it."""

    def __init__(self, *typed):
        self.typed, self.questions = list(typed), []

    def prompt_until(self, question):
        self.questions.append(question)
        if isinstance(line := self.typed.pop(0), Exception):
            raise line
        return line.encode()

    def display(self, _text):
        pass


@pytest.fixture
def site(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    folders = {}
    for name in ("media", "logs"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "a.png").write_text("a")
        folders[f"dir-{name}"] = str(tmp_path / name)
    kept = Answers.of("shop", {"ansible_inventory_sources": ["production"]})
    config = StackConfig("shop", "1", data_folders=folders)
    return SimpleNamespace(folders=folders, media=folders["dir-media"], kept=kept, config=config)


def answers(site, skipped=()):
    return import_question.lint_options(site.config, site.kept, skipped)["import_answers"]


@pytest.mark.parametrize(
    ("typed", "expected"),
    [(["y"], "import"), (["n"], "empty"), ([""], "empty"), (["yse", "Yes"], "import")],
)
def test_an_answer_holds_for_the_folders_that_were_named_and_is_not_asked_again(
    site, typed, expected
):
    for terminal in (Terminal(*typed), Terminal()):
        import_question.ask(terminal, "shop", site.folders, site.kept)
        assert answers(site) == {site.media: expected}
    assert Answers.of("shop", {"ansible_inventory_sources": ["lab"]}).read() == {}
    assert set(answers(site, [RULE]).values()) == {"empty"}


def test_neither_a_missing_terminal_nor_an_interruption_is_an_answer(site):
    import_question.ask(Terminal(AnsiblePromptNoninteractive()), "shop", site.folders, site.kept)
    with pytest.raises(import_question.CancelledError):
        import_question.ask(Terminal(AnsiblePromptInterrupt()), "shop", site.folders, site.kept)
    assert answers(site) == {}


def test_a_further_instance_starts_without_local_data(site):
    import_question.ask(Terminal("y"), "shop", site.folders, site.kept)
    site.config = StackConfig("shop", "1", data_folders=site.folders, is_preview=True)
    assert set(answers(site).values()) == {"empty"}


@pytest.mark.parametrize(
    ("facts", "is_new"),
    [
        ({}, True),
        ({"volumes": ["blog_dir-media"]}, True),
        ({"volumes": ["shop_dir-media"]}, False),
        ({"volumes": ["shop_dir-media-shared"]}, False),
        ({"stacks": {"shop": {"services": {"web": {"plain_volumes": ["shop_dir-media"]}}}}}, False),
    ],
    ids=["no engine", "another stack's", "exists", "shared", "on a node that is down"],
)
def test_preflight_asks_only_about_a_volume_that_the_cluster_lacks(facts, is_new):
    new = import_question.new_folders("shop", {"dir-media": "/media"}, {}, [{}, facts])
    assert bool(new) is is_new


@pytest.mark.parametrize(
    ("rules", "dry", "is_asked"),
    [([RULE], False, True), ([RULE], True, False), ([RULE, "port-taken"], False, False)],
)
def test_only_a_release_that_could_go_on_asks_about_an_empty_volume(site, rules, dry, is_asked):
    findings = [{"rule": rule, "severity": "error"} for rule in rules]
    lint = {"findings": findings, "unanswered_folders": {"dir-media": site.media}}
    request = ReleaseRequest(site.config, StackState(), dry=dry)
    given = import_question.ask_late(Terminal("n"), request, lint, site.kept)
    assert given == ({site.media: "empty"} if is_asked else {})


def in_terminal(command, typed, cwd, env):
    """Run a command whose input is a terminal, and type a line at each question."""
    keyboard, terminal = pty.openpty()
    streams = {"stdin": terminal, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    output, answered = b"", 0
    with subprocess.Popen(["setsid", "-wc", *command], cwd=cwd, env=env, **streams) as process:
        for _wait in range(5000):
            if select.select([process.stdout], [], [], 1)[0]:
                if not (piece := os.read(process.stdout.fileno(), 65536)):
                    break
                output += piece
            # Only after a pause, because Ansible drops what was typed before it reads.
            elif answered < output.count(b"[y/N]"):
                os.write(keyboard, f"{typed}\r".encode())
                answered += 1
    for descriptor in (keyboard, terminal):
        os.close(descriptor)
    return subprocess.CompletedProcess(command, process.returncode, output.decode())


@pytest.mark.extended
def test_a_deploy_asks_before_the_build_and_keeps_the_answer_until_it_succeeds(
    tmp_path, monkeypatch
):
    runs, kept = [], []

    def run_twice(command, cwd, env, **_options):
        (tmp_path / "stacks/shop/uploads").mkdir()
        (tmp_path / "stacks/shop/uploads/a.png").write_text("a")
        for _run in range(2):
            runs.append(in_terminal(command, "n", cwd, env))
            files = (cwd / import_question.FOLDER).glob("*")
            kept.append([answer for file in files for answer in Answers(file).read().values()])
        return runs[0]

    patched = SimpleNamespace(**vars(subprocess) | {"run": run_twice})
    monkeypatch.setattr(stand_ins, "subprocess", patched)
    web = "{image: 'web:${TAG:-1}', volumes: ['./uploads:/uploads']}"
    files = {"compose.yml": f"services: {{web: {web}}}"}
    verdicts = [recordings.ROLLED_BACK]
    done = recordings.release(tmp_path, *recordings.UPDATE, files=files, verdicts=verdicts)
    assert [one.returncode for one in runs] == [2, 0], runs[-1].stdout
    assert done.output.index("Import that data?") < done.output.index("Build the images")
    assert [one.stdout.count("Import that data?") for one in runs] == [1, 0]
    assert kept == [["empty"], []]
