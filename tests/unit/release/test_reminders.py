"""A failed release repeats the list of empty and known secrets."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import warning
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import reminders
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import StackConfig
from tests.unit.release.test_recordings import EDIT, PLAIN, ROLLED_BACK, UPDATE, release

LIST = warning("compose.yml", "A_TOKEN is empty", "Set it.", "secret-known")
OTHER = warning("compose.yml", "it is not read", "Link it.", "env-unread")


@pytest.mark.parametrize(
    ("found", "ignore", "lines"),
    [
        ([OTHER, LIST], {}, ["  compose.yml: A_TOKEN is empty. Set it. [secret-known]"]),
        ([OTHER], {}, []),
        ([LIST], {"secret-known": "a demo"}, []),
    ],
)
def test_only_the_findings_about_values_are_repeated(found, ignore, lines):
    remarks = [one.to_json() for one in found]
    config = StackConfig("shop", "1", lint_rules={"ignore": ignore}, lint_remarks=remarks)
    shown = reminders.about_values(config)
    assert (shown[1:], bool(shown)) == (lines, bool(lines))


@pytest.mark.extended
def test_a_failed_release_prints_the_list(tmp_path):
    files = {
        **PLAIN,
        "stack.yml": 'services: {web: {image: "web:${TAG}", environment: {A_TOKEN: ""}}}',
        "definition.yml": "stack_definition: {dialect: compose}",
    }
    done = release(tmp_path, *UPDATE, files=files, compared=EDIT, verdicts=[ROLLED_BACK])
    assert "A_TOKEN (stack.yml:1, empty)" in done.output.partition("may be the cause:")[2], (
        done.output
    )
