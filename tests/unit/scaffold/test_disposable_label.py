"""The label for disposable paths is written into any plain form of a stack file."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.disposable_label import (
    with_label,
)

NAME, VALUE = "monsterstack.swarm.disposable", "/a,/$$b"
WEB = "services:\n  web:\n"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (
            f"{WEB}    volumes: !reset []  # the laptop's\n",
            f'{WEB}    labels:\n      {NAME}: "{VALUE}"\n    volumes: !reset []  # the laptop\'s\n',
        ),
        (
            "services:\n  db: {}\n",
            f'{WEB}    labels:\n      {NAME}: "{VALUE}"\n  db: {{}}\n',
        ),
        (
            f"{WEB}    labels:\n      a: b\n",
            f'{WEB}    labels:\n      {NAME}: "{VALUE}"\n      a: b\n',
        ),
        (f"{WEB}    labels: {{{NAME}: /a}}\n", f'{WEB}    labels: {{{NAME}: "{VALUE}"}}\n'),
        (f"{WEB}    labels: [a=b]\n", f'{WEB}    labels: [a=b, "{NAME}={VALUE}"]\n'),
        (f"{WEB}    labels: [{NAME}=/a]\n", f'{WEB}    labels: ["{NAME}={VALUE}"]\n'),
    ],
    ids=["no labels", "no service", "mapping", "in a mapping", "list", "in a list"],
)
def test_the_label_is_added_or_replaced(before, after):
    assert with_label(before, "web", ["/a", "/$b"]) == after


@pytest.mark.parametrize(
    "text",
    [
        f"x-common: &common\n  labels: {{a: b}}\n{WEB}    <<: *common\n",
        f"x-labels: &labels\n  a: b\n{WEB}    labels: *labels\n",
    ],
    ids=["merged", "shared"],
)
def test_labels_that_other_services_may_share_are_not_edited(text):
    with pytest.raises(ValueError, match="labels of web"):
        with_label(text, "web", ["/a"])
