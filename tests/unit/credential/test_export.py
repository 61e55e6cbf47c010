"""Which credentials go into the vault file, and under which names."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.credential import export

SECRETS = {"my-shop": {"db": "my-shop.db", "salt": "salt"}}
FILES = {"secret_key": "k\n", "edge_ca.pem": "a\nb\n", "my-shop.db": "d\n", "salt": "s"}
ALL = {
    "secret_key": "k",
    "edge_ca_certificate": "a\nb\n",
    "my_shop_secrets": {"db": "d", "salt": "s"},
}
EDITED = {"secret_key": "new", "my_shop_secrets": {"db": "new"}, "mine": "x"}
CASES = {
    "the first export": ({}, {}, ALL),
    "a second one": (ALL, ALL, ALL),
    "the vault's values stay": (
        EDITED,
        EDITED,
        {**ALL, **EDITED, "my_shop_secrets": {"db": "new", "salt": "s"}},
    ),
    "so do the inventory's": (
        {},
        {"secret_key": None, "my_shop_secrets": {"db": "1", "salt": "2"}},
        {"edge_ca_certificate": "a\nb\n"},
    ),
}


@pytest.mark.parametrize(("vault", "given", "expected"), CASES.values(), ids=CASES)
def test_an_export_adds_missing_credentials_and_keeps_existing_values(vault, given, expected):
    content, added = export.exported(FILES, SECRETS, vault, given)
    assert content == expected
    assert bool(added) == (vault != expected)


@pytest.mark.parametrize(
    ("files", "given", "why"),
    [
        ({"my-shop.db.previous": "old"}, {}, "rotation is unfinished"),
        ({"secret_key": "\n"}, {}, "secret_key is empty"),
        ({}, {"my_shop_secrets": {"db": "1"}}, "sets it without salt"),
    ],
)
def test_an_export_that_would_lose_a_value_is_rejected(files, given, why):
    with pytest.raises(ValueError, match=why):
        export.exported({**FILES, **files}, SECRETS, {}, given)


def test_an_inventory_dictionary_that_hides_vault_secrets_is_rejected():
    with pytest.raises(ValueError, match="sets it without db, salt"):
        export.exported(FILES, SECRETS, ALL, {"my_shop_secrets": {"api": "1"}})


def test_files_without_a_variable_are_named():
    assert export.left_out([*FILES, "cluster_id", "edge.key", "blog.db"], SECRETS) == ["blog.db"]
