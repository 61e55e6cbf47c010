"""Commands keep the user's files and secrets safe, and explain a missing vault password."""

import json
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import (
    audit,
    doctor,
    stats,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_case import Case
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import reports
from monsterstack.collection import all_variables
from tests.unit.cli import test_main
from tests.unit.cli.test_main import invoke
from tests.unit.dialect.test_compose_render import HOSTS
from tests.unit.playing import PROJECT
from tests.unit.stand_ins import Stage

project = test_main.project  # the fixture applies to each test

OURS = [
    ("report", json.dumps(doctor.report(Case([], {}, {}, 0), []), indent=1)),
    ("report", json.dumps(stats.report({"m1": []}), indent=2)),
    ("table", audit.markdown([])),
    ("page", (PROJECT / "playbooks/templates/status.html.j2").read_text().partition("\n")[2]),
    ("render", ""),
]
THEIRS = ["services: {}\n", '{"name": "shop"}', "<!doctype html><title>Shop</title>", "# Shop\n"]


@pytest.mark.parametrize(("variable", "text"), OURS, ids=[name for name, _text in OURS])
def test_an_option_replaces_only_its_own_output(tmp_path, variable, text):
    file = tmp_path / "file"
    for content in (text, *THEIRS):
        file.write_text(content)
        assert reports.is_foreign(variable, file) == (content in THEIRS)


def test_every_option_that_writes_a_file_is_guarded():
    files = {name for name, word in all_variables().items() if word.kind == "file"}
    # A dump is only read, and the export extends a vault.
    assert files - {"dump", "export_file"} == set(reports.OWN_OUTPUT)


def test_rendering_masks_vault_values_by_default_and_spares_foreign_files(tmp_path):
    stage, shop = Stage(tmp_path / "stage", {}), tmp_path / "stacks/shop"
    shop.mkdir(parents=True)
    source = "services: {web: {image: 'a:1', command: [run, '{{ whole }}', '{{ inline }}']}}"
    (shop / "compose.yml.j2").write_text(source)
    (shop / "definition.yml").write_text("stack_definition: {}")
    (tmp_path / "password").write_text("password")
    (tmp_path / "whole.yml").write_text("whole: zq-one")
    key = f"--vault-password-file={tmp_path}/password"
    for words in (
        ["encrypt", tmp_path / "whole.yml"],
        ["encrypt_string", "--name=inline", f"--output={tmp_path}/inline.yml", "zq-two"],
    ):
        subprocess.run(["ansible-vault", *words, key], check=True, capture_output=True, input=b"")

    def lint(more):
        files = [f"-e@{tmp_path}/{name}.yml" for name in ("whole", "inline")]
        given = f"stacks_dir={shop.parent} stack=shop offline=true {more}"
        return stage.play("lint.yml", key, *files, "-e", given, hosts=HOSTS)

    out = tmp_path / "out.yml"
    for more, shown in (("", 0), ("render_secrets=true", 2)):
        done = lint(f"render={out} {more}")
        assert (done.code, out.read_text().count("zq-")) == (0, shown), done.output
    out.write_text(source)
    assert (lint(f"render={out}").code, out.read_text()) == (2, source)


@pytest.mark.parametrize(
    ("content", "options", "runs"),
    [(None, "", False), ("", "", False), (None, "-J", True), ("password", "", True)],
)
def test_a_missing_vault_password_is_reported_before_ansible_starts(
    request, content, options, runs
):
    root = request.getfixturevalue("project")
    with (root / "ansible.cfg").open("a") as config:
        config.write("vault_password_file = .vault-password\n")
    if content is not None:
        (root / ".vault-password").write_text(content)
    run = invoke(f"status {options}")
    assert (run.playbook is not None, ".vault-password" in run.output) == (runs, not runs)


def test_force_has_its_own_help_in_each_command():
    force = all_variables()["force"]
    assert len({force.help_in[playbook] for playbook in force.playbooks}) == len(force.help_in)
    shown = " ".join(invoke("locks --help").output.split())
    assert force.help_in["locks.yml"] in shown
