"""What a second clone can tell about the work that the first one has released."""

import json
import os
import shutil
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.records import store
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    Comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import StackConfig
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight import stale_clone
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import release_source

START = """
git init -q --bare -b main origin; git clone -q origin ann; cd ann; git switch -qC main
mkdir -p stacks/shop inventory; seq 20 >a; echo inventory >.dockerignore; echo notes >>.dockerignore
touch stacks/shop/compose.yml inventory/all.yml inventory/00-env-shop.yml; save
git push -qu origin main; cd ..; git clone -q origin ben
for one in ann ben; do $one; git remote set-url origin ../origin; done
"""
FIX = "sed -i 2s/$/fix/ a"
BEN_PUSHES = "ben; echo b >b; sed -i 4s/$/ben/ a; save; git push -q"
REBASE = f"{BEN_PUSHES}; ann; git pull -q --rebase; git push -q; ben; git pull -q"
BRANCH = f"git switch -qc fix; {FIX}; save"
SQUASH = "ann; git switch -q main; git merge -q --squash fix; save; git push -q; ben; git pull -q"
SHALLOW = "rm -rf ben; git clone -q --depth=1 file://$PWD/origin ben"
PUSH = "ann; save; git push -q; ben; git pull -q"
VAULT = "inventory/00-env-shop.yml"
# Each row: Ann's steps before her release, the later steps, and what Ben's clone can tell.
CASES = {
    "pulled": (f"{FIX}; save", PUSH, "has"),
    "not pulled": (f"{FIX}; save; git push -q", "", "lacks"),
    "not pushed": (f"{FIX}; save", "", "lacks"),
    "not pushed, beside other work": (f"{FIX}; save", "ben; touch b; save", "lacks"),
    "rebased": (f"{FIX}; save", REBASE, "has"),
    "rebased, and edited": (f"{FIX}; save; {FIX}; save", f"{REBASE}; {FIX}; save", "has"),
    "rebased in part": (
        f"touch c; save; {FIX}; save",
        "ann; git rebase -q --onto HEAD~2 HEAD~; git push -q; ben; git pull -q",
        "unknown",
    ),
    "rebased with a merged vault": (
        f"{FIX}; echo ann >{VAULT}; save",
        f"ben; echo ben >{VAULT}; save; git push -q; ann; git pull -q --rebase -X ours;"
        " git push -q; ben; git pull -q",
        "has",
    ),
    "one commit squashed": (BRANCH, SQUASH, "has"),
    "two commits squashed": (f"{BRANCH}; {FIX}; save", SQUASH, "unknown"),
    "fetched, and deleted": (
        f"{BRANCH}; git push -q origin fix",
        "ben; git fetch -q; touch b; save; git push -q origin :fix",
        "lacks",
    ),
    "shallow": (f"{FIX}; save", f"ann; touch b; save; git push -q; cd ..; {SHALLOW}", "unknown"),
    "shallow, at the commit": (f"{FIX}; save; git push -q", SHALLOW, "has"),
    "edits": (FIX, "", "unknown"),
    "a new file": ("touch c", "", "unknown"),
    "an edit that undoes a commit": (
        f"{FIX}; save; seq 20 >a",
        "ann; git stash -q; " + PUSH,
        "unknown",
    ),
    "edits, pushed": (f"{FIX}; touch 'c d'", f"{PUSH}; {FIX}; save", "has"),
    "a deletion, pushed": ("rm a", PUSH, "has"),
    "edits, made alike": (FIX, f"ben; {FIX}", "has"),
    "edits that no build gets": (f"touch notes; echo 1 >{VAULT}", "", "has"),
    "edits of the inventory": ("echo 1 >inventory/all.yml", "", "unknown"),
}


def shell(folder, script):
    functions = f"""
    ann() {{ cd {folder}/ann; }}; ben() {{ cd {folder}/ben; }}
    save() {{ git add -A; git commit -q --allow-empty -m "In $PWD"; }}
    """
    who = {
        f"GIT_{role}_{key}": "a@b.test"
        for role in ("AUTHOR", "COMMITTER")
        for key in ("NAME", "EMAIL")
    }
    subprocess.run(
        ["bash", "-ec", functions + script], cwd=folder, env=os.environ | who, check=True
    )


@pytest.fixture(scope="module")
def template(tmp_path_factory):
    folder = tmp_path_factory.mktemp("team")
    shell(folder, START)
    return folder


@pytest.fixture
def team(template, tmp_path):
    return shutil.copytree(template, tmp_path / "team")


def released(folder, **config):
    """Return the options of the record that a release from this clone makes."""
    inputs = {"folder": str(folder / "stacks/shop"), "read_files": ["compose.yml"]}
    inputs |= {"build": {"web": {"context": "."}}, "build_args": {}, "revision": {"number": 1}}
    variables = {"preflight_inputs": {"stacks": {"shop": inputs}}, "groups": {"managers": []}}
    variables["ansible_inventory_sources"] = [str(folder / "inventory")]
    comparison = Comparison(True, [], 0, plan={})
    options = release_source.record_options(
        StackConfig("shop", "1", **config), comparison, variables
    )
    return json.loads(json.dumps(options))


def verdict(folder, record, values_only=False):
    gap = stale_clone.code_gap(str(folder / "stacks/shop"), record, values_only)
    return "has" if not gap else "lacks" if gap.is_certain else "unknown"


@pytest.mark.parametrize(("before", "after", "expected"), CASES.values(), ids=CASES)
def test_a_clone_passes_if_git_finds_the_running_work(team, before, after, expected):
    shell(team, f"ann; {before}")
    record = released(team / "ann")
    shell(team, after)
    assert verdict(team / "ben", record) == expected


def test_a_clone_may_replace_its_own_edits(team):
    shell(team, f"ann; {FIX}")
    record = released(team / "ann")
    shell(team, "ann; git restore a")
    assert verdict(team / "ann", record) == "has"


def test_a_release_of_values_needs_the_inventorys_work_and_not_the_code(team):
    shell(team, f"ann; {FIX}; save; {FIX}")
    assert verdict(team / "ben", released(team / "ann"), values_only=True) == "has"
    record = released(team / "ben")
    shell(team, "ann; echo 1 >inventory/all.yml; save")
    record |= released(team / "ann", values_only=True)
    assert [verdict(team / "ben", record, only) for only in (False, True)] == ["lacks", "lacks"]


class Engine:
    def __init__(self):
        self.configs = []

    def get(self, path, **_filters):
        return self.configs if path == "/configs" else []

    def post(self, _path, spec):
        self.configs.append({"ID": spec["Name"], "Spec": spec})


def test_a_rollback_restores_the_work_and_keeps_the_revision():
    engine = Engine()

    def record(tag, **options):
        usual = {"stack": "shop", "who": "ann", "secrets": [], "keep": 9, "verdict": "converged"}
        usual |= dict.fromkeys(("compose", "tag_from", "given_sha256", "scale"))
        made = store.record(engine, usual | {"tag": tag} | options, dry=False)["record"]
        return made.get("revision"), made.get("code_work")

    assert record("1") == (None, None)
    assert record("2", revision="first", code_work="a") == ("first", "a")
    assert record("3", revision="second") == ("second", "a")
    record("4", revision="third", code_work="b", verdict="failed")
    assert record("2", restores=2) == ("second", "a")
    assert record("1", restores=1) == ("second", None)
    assert record("5", revision={})[0] is None
