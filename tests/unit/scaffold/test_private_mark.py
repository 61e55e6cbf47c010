"""Opening a site takes its own mark out, and leaves the rest of the file as it is."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import Listed
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import private_mark

MARKED = "---\nstack_definition:\n  dialect: compose\n  private: true  # why\n  routes: []\n"
OPENED = "---\nstack_definition:\n  dialect: compose\n  routes: []\n"


def removed(folder, entry, definition=MARKED, stacks="stacks: [shop]\n"):
    (folder / "group_vars/all").mkdir(parents=True)
    (folder / "group_vars/all/cluster.yml").write_bytes(stacks.encode())
    (folder / "definition.yml").write_bytes(definition.encode())
    file, text = private_mark.removed(entry, folder / "definition.yml", folder)
    return file.name, text


@pytest.mark.parametrize(
    ("before", "after"),
    [
        pytest.param(MARKED, OPENED, id="as init writes it"),
        pytest.param(MARKED.replace("\n", "\r\n"), OPENED.replace("\n", "\r\n"), id="CRLF"),
        pytest.param(f"\ufeff# é\n{MARKED}", f"\ufeff# é\n{OPENED}", id="BOM"),
        pytest.param(f"{OPENED}  private: yes", OPENED, id="last line"),
        pytest.param(
            "stack_definition: {private: true, routes: []}",
            "stack_definition: {private: false, routes: []}",
            id="one line",
        ),
    ],
)
def test_a_stack_loses_the_key_in_its_definition(tmp_path, before, after):
    assert removed(tmp_path, Listed("shop", "shop"), before) == ("definition.yml", after)


@pytest.mark.parametrize(
    ("private", "before", "after"),
    [
        (True, "[shop, {name: s, private: true}]", "[shop, {name: s, private: false}]"),
        (None, "[{name: s, from: shop}]", "[{name: s, private: false, from: shop}]"),
        (
            None,
            "\n  - name: s\n    from: shop\n",
            "\n  - name: s\n    private: false\n    from: shop\n",
        ),
    ],
)
def test_an_instance_leaves_the_mark_of_production(tmp_path, private, before, after):
    entry = Listed("s", "shop", private=private)
    assert removed(tmp_path, entry, stacks=f"stacks: {before}") == (
        "cluster.yml",
        f"stacks: {after}",
    )


def test_an_entry_from_a_template_is_left_to_the_user(tmp_path):
    with pytest.raises(ValueError, match="`private: false` into the entry of pr-7"):
        removed(tmp_path, Listed("pr-7", "shop"), stacks='stacks: "{{ own + previews }}"')
