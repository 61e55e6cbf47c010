"""Two clones and a pipeline work for a week. They lose no value and no fix, and skip no check."""

import shutil

import pytest

from tests.machines.growth import VARIABLES
from tests.machines.team import UPLOADS, Shop
from tests.unit import team_manual

VAULT = f"{VARIABLES}/00-env-shop.yml"
VALUES = {"STRIPE_KEY": "made-up-replaced-key", "WORKERS": "4"}
# IPython keeps its history in such a database.
CONSOLE = (
    "sh -c 'mkdir -p ~/.ipython && cd ~/.ipython && "
    'python3 -c "import sqlite3, sys; sqlite3.connect(sys.argv[1]).execute(sys.argv[2])" '
    'history.sqlite "CREATE TABLE IF NOT EXISTS history (line)"\''
)


@pytest.fixture
def origin(shop):
    return shop.folder.parent / "week/origin.git"


@pytest.fixture
def ann(shop):
    return Shop("week/ann", shop.domain)


@pytest.fixture
def ben(shop):
    return Shop("week/shop", shop.domain)


def add(clone, name):
    """Commit a file that the site lists."""
    clone.write(f"work/{name}", name)
    clone.commit(f"Add {name}")


def assert_runs(shop, *names):
    assert VALUES.items() <= shop.environment().items()
    assert (sorted(shop.files("/app/work")), shop.files("/data")) == (sorted(names), UPLOADS)


def test_a_new_colleague_joins_as_the_manual_says(shop, origin, ann, ben):
    if not (shop.folder / VARIABLES / "00-credentials.yml").exists():
        shop.succeed("export-credentials")
        shop.commit("Export the credentials")
    shutil.rmtree(origin.parent, ignore_errors=True)
    shop.git("clone", "--bare", ".", str(origin))
    shop.clone(ann.folder).git("remote", "set-url", "origin", str(origin))
    ann.write(".env", shop.read(".env"))
    shutil.copy(shop.folder / ".vault-password", origin.parent / "vault-password")
    assert "STRIPE_KEY" in team_manual.follow(team_manual.CLONE, origin.parent, URL=origin)
    ben.write(".env", "SECRET_KEY=changeme\nSTRIPE_KEY=changeme\n")


def test_a_clone_that_has_not_pulled_does_not_bring_a_replaced_key_back(shop, ann, ben):
    team_manual.follow(team_manual.NEW_SECRET, ann.folder, typed=VALUES["STRIPE_KEY"])
    ann.commit("Replace the leaked key")
    ann.git("push")
    ben.succeed("env", "set", "WORKERS=4")
    ben.commit("Start four workers")
    errors = ben.change_nothing("deploy", code=2).errors
    assert ("[stale-clone]" in errors, "00-env-shop.yml" in errors) == (True, True), errors
    assert shop.environment()["STRIPE_KEY"] == VALUES["STRIPE_KEY"]


def test_two_variables_are_merged(ben):
    with pytest.raises(AssertionError, match="CONFLICT"):
        ben.git("pull", "--rebase")
    run = ben.run("rollback")
    assert run.code != 0
    assert (VAULT in run.output, "monsterstack env merge" in run.output) == (True, True), run.output
    ben.succeed("env", "merge")
    ben.git("add", VAULT)
    ben.git("-c", "core.editor=true", "rebase", "--continue")
    ben.git("push")


def test_a_hotfix_after_a_console_session_is_released_with_both_variables(shop, ben):
    shop.inside("web", CONSOLE)
    add(ben, "hotfix")
    ben.succeed("deploy")
    assert_runs(shop, "hotfix")


def test_a_clone_that_has_only_the_rebased_hotfix_releases(shop, ann, ben):
    ann.git("pull", "--ff-only")
    add(ann, "feature")
    ann.git("push")
    released = ben.git("rev-parse", "HEAD").strip()
    ben.git("pull", "--rebase")
    ben.git("push")
    ann.git("pull", "--ff-only")
    assert released not in ann.git("rev-list", "--all", "--reflog")
    ann.succeed("deploy")
    assert_runs(shop, "hotfix", "feature")


def test_a_pipelines_shallow_clone_relies_on_its_number(shop, origin, ben, tmp_path):
    add(ben, "later")
    ben.git("push")
    runner = Shop(tmp_path / "shop", shop.domain)
    shop.git("clone", "--depth=1", f"file://{origin}", str(runner.folder))
    shutil.copy(shop.folder / ".vault-password", runner.folder)
    assert "is shallow" in runner.succeed("deploy", "--pipeline-number", "1").output
    assert_runs(shop, "hotfix", "feature", "later")
    shop.git("pull", "--ff-only", str(origin), "main")
