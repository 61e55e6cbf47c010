"""A new password goes into the values that repeat the old one, and into no unrelated one."""

import pytest

from tests.unit.env.test_reach import opened

URL = "DATABASE_URL=postgres://a:{}@db/a"
PASSED = 'environment: {POSTGRES_PASSWORD: "${A_PASSWORD}"}'
# The service db, the lines after A_PASSWORD=old, and what they become without a question.
CERTAIN = {
    "a URL of the service": ("", [URL], ["n%40w"]),
    "quotes and other variables": ("", ['URL="pg://${USER:-a}x/ pg://a:{}@db" # b'], ["n%40w"]),
    "the laptop's URL": ("", ["URL=pg://a:{}@localhost/a"], ["n%40w"]),
    "an outside server of that name": ("", ["A_URL=pg://a:{}@x.example.net"], ["n%40w"]),
    "an outside server of its group": (
        "",
        ["A_HOST=x.example.net", "URL=pg://a:{}@x.example.net"],
        ["", "n%40w"],
    ),
    "another variable with the same value": (PASSED, [URL, "NAME={}"], ["n%40w", "old"]),
    "another password in the URL": ("", ["URL=pg://a:older@db/{}"], ["old"]),
    "a password from the Compose file": ("environment: {POSTGRES_PASSWORD: old}", [URL], ["old"]),
}


def lines_after(root, db, lines, answer, new="n@w"):
    asked = []
    dotenv = "".join(f"{line.replace('{}', 'old')}\n" for line in ["A_PASSWORD={}", *lines])
    values = opened(root, dotenv, db=db)
    change = values.set({"A_PASSWORD": new}, "", lambda text: asked.append(text) or answer)
    return change.texts[".env"].splitlines()[1:], asked, change.warnings


@pytest.mark.parametrize(("db", "lines", "values"), CERTAIN.values(), ids=CERTAIN)
def test_a_url_that_has_this_password_changes_by_itself(tmp_path, db, lines, values):
    expected = [line.replace("{}", value) for line, value in zip(lines, values, strict=True)]
    assert lines_after(tmp_path, db, lines, False)[:2] == (expected, [])


@pytest.mark.parametrize("answer", [True, False])
@pytest.mark.parametrize("line", ["SMTP=smtp://a:{}@x.example.net", "B_PASSWORD={}"])
def test_a_value_that_may_be_unrelated_needs_consent(tmp_path, line, answer):
    after, asked, _warnings = lines_after(tmp_path, "", [line], answer, "new")
    assert (after, len(asked)) == ([line.format("new" if answer else "old")], 1)


def test_a_url_that_keeps_the_old_password_is_named(tmp_path):
    (warning,) = lines_after(tmp_path, "", ["SMTP=smtp://a:{}@x.example.net"], False)[2]
    assert "SMTP (.env)" in warning


def test_a_connection_string_gets_a_password_that_needs_no_escape(tmp_path):
    line = "CONNECTION='Host=db;Password={};Pooling=true'"
    assert lines_after(tmp_path, "", [line], False, "new")[0] == [line.format("new")]
    assert lines_after(tmp_path, "", [line], False, "n;w")[0] == [line.format("old")]


def test_equal_placeholders_each_go_into_their_own_url(tmp_path):
    text = "POSTGRES_PASSWORD={0}\nREDIS_PASSWORD={1}\nSECRET_KEY=changeme\n"
    text += "DATABASE_URL=postgres://a:{0}@db\nCACHE=redis://:{1}@worker\n"
    values = opened(tmp_path, text.format("changeme", "changeme"))
    both = values.set({"POSTGRES_PASSWORD": "one", "REDIS_PASSWORD": "two"}, "")
    assert both.texts[".env"] == text.format("one", "two")
    assert values.set({"REDIS_PASSWORD": "two"}, "").texts[".env"] == text.format("changeme", "two")
    assert "postgres://a:changeme@" in values.set({"SECRET_KEY": "key"}, "").texts[".env"]


def test_a_typed_url_stays_as_it_was_typed(tmp_path):
    values = opened(tmp_path, f"A_PASSWORD=old\n{URL.format('old')}\n")
    change = values.set({"A_PASSWORD": "new", "DATABASE_URL": "pg://b:old@db"}, "")
    assert "DATABASE_URL=pg://b:old@db\n" in change.texts[".env"]
