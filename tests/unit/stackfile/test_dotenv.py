"""A .env file, beside Docker Compose's own reading of it."""

import random

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dotenv import read_dotenv
from tests.unit.oracles import compose_config, needs_compose

# A .env file as Docker Compose reads it.
DOTENV = {
    "a value": ("X=1", {"X": "1"}),
    "spaces": (" X = a b ", {"X": "a b"}),
    "exported": ("export X=1", {"X": "1"}),
    "a comment behind": ("X=a # b\nY=a#b", {"X": "a", "Y": "a#b"}),
    "in single quotes": ("X='$A # \\n'", {"X": "$A # \\n"}),
    "a quote in single quotes": ("X='Let\\'s go!' # b", {"X": "Let's go!"}),
    "with defaults": (
        "E=\nA=1\nX=${HOST:-db}:${A:-2}\nY=${E:-x}${E-y}",
        {"E": "", "A": "1", "X": "db:1", "Y": "x"},
    ),
    "in double quotes": ('X="a\\n\\"b\\" # c"', {"X": 'a\n"b" # c'}),
    "a backslash of its own": ('X="CORP\\svc ^\\d+$"', {"X": "CORP\\svc ^\\d+$"}),
    "over lines": ('X="a\nb"\nY=1', {"X": "a\nb", "Y": "1"}),
    "with values above": ("A=1\nX=$A-${A}\nY='$A'", {"A": "1", "X": "1-1", "Y": "$A"}),
    "two dollars": ("X=u:$$apr1$$x$1$", {"X": "u:$apr1$x$1$"}),
    "nested": ("H=db\nX=${O:-${H}}${H:?set}${H:+!}", {"H": "db", "X": "dbdb!"}),
    "a colon, a name alone": ("X: 1\nY\n", {"X": "1"}),
    "comments, empty lines": ("# c\n\nX=\n", {"X": ""}),
}


@pytest.mark.parametrize(("text", "found"), DOTENV.values(), ids=DOTENV)
def test_dotenv_syntax_is_parsed_as_in_compose(text: str, found: dict[str, str]) -> None:
    assert read_dotenv(text, {}, {}).values == found


@pytest.mark.parametrize(
    ("text", "problem"),
    [("X=1\nnot this", "line 2 is not NAME=VALUE"), ('X=1\nY="a\n', "line 2 has a quote")],
)
def test_a_syntax_error_is_rejected_with_its_line(text: str, problem: str) -> None:
    with pytest.raises(ValueError, match=problem):
        read_dotenv(text, {}, {})


def test_supplied_values_override_the_file_in_interpolation_too():
    found = read_dotenv("DB=dev\nURL=pg://${DB}$PWD", {"DB": "prod"}, {"PWD": "/shop", "DB": "x"})
    assert found.values == {"DB": "prod", "URL": "pg://prod/shop"}


def test_values_that_lack_a_variable_are_named_with_their_lines():
    text = "A=${HOME}/data\n\nB=$A\nC=${U:-$A}\nD=${U:?}\nE=${\nF=${U-}${U:+x}\nG=$U\nH=$U\nH=1"
    assert read_dotenv(text, {"G": "1"}, {}).incomplete == {"A": 1, "B": 3, "C": 4, "D": 5, "E": 6}


@pytest.mark.parametrize(
    "text",
    ["A=aa\n" + "A=$A$A\n" * 100, "A=" + "${U:-" * 5000 + "}" * 5000],
    ids=["doubling", "nesting"],
)
def test_excessive_expansion_or_nesting_is_rejected(text):
    with pytest.raises(ValueError, match=r"line \d+ .* more than"):
        read_dotenv(text, {}, {})


NAMES = [f"V{number}" for number in range(400)]
TEXTS = [
    "a",
    "b c",
    "#",
    " #c",
    "$$",
    "$1",
    "=",
    ":",
    "é",
    "\\\\",
    "\\n",
    "\\d",
    "\\$ ",
    "{x}",
    "-",
]


def value(rng, above, depth=0):
    parts = []
    for _part in range(rng.randint(0, 4)):
        name, any_name = rng.choice(above), rng.choice([*above, "UNSET"])
        forms = [rng.choice(TEXTS), f"${name}.", f"${{{name}}}", f"${{{name}?m}}"]
        if depth < 2:
            operator = rng.choice(["-", ":-", "+", ":+"])
            inner = value(rng, above, depth + 1).replace(" #", "#").replace("\\n", "")
            forms.append(f"${{{any_name}{operator}{inner}}}")
        parts.append(rng.choice(forms))
    return "".join(parts)


@needs_compose
@pytest.mark.parametrize("seed", range(3))
def test_compose_reads_random_files_the_same(tmp_path, seed):
    rng = random.Random(seed)
    given = dict.fromkeys(rng.sample(NAMES, 40), "given")
    lines = ["E=", "A=a"]
    for number, name in enumerate(NAMES):
        above = ["E", "A", *NAMES[number - number % 3 : number]]
        quoted = rng.choice(["{}", "{} # c", "'{}'", '"{}"', '"{}\n\\"x" # c', "'\\'\n{}'"])
        start = rng.choice(["", "export ", "  ", "# c\n\n"]) + name + rng.choice(["=", " = ", ": "])
        lines.append(start + quoted.format(value(rng, above)))
    text = rng.choice(["\n", "\r\n"]).join(lines) + "\n"
    (tmp_path / ".env").write_bytes(text.encode())
    environment = ", ".join(NAMES)
    (tmp_path / "compose.yml").write_text(
        f"services: {{web: {{image: a, environment: [{environment}]}}}}"
    )
    theirs = compose_config(tmp_path, given)["services"]["web"]["environment"]
    ours = read_dotenv(text, given, {}).values
    # Compose doubles the dollars of what it prints.
    assert {name: ours[name].replace("$", "$$") for name in NAMES} == theirs
