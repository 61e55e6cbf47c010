"""The machinery of the suites on machines: what runs when, and the check between tests."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.machines import containment, health
from tests.unit.playing import PROJECT

# This is `bin/test all`, with steps that print what they would run on machines.
ALL = """
source bin/test
for name in ensure_{venv,packages,lab_packages} start_kernel count_results record_pass \\
  python ansible step_{kernel,image,galaxy} \\
  $(printf 'step_%s\\n' "${STEPS[@]}" | sed -n 's/|\\(fast\\|ci\\|[1-8]*\\)|.*//p'); do
  eval "$name() { :; }"
done
step_default() { molecule test; }
molecule() { echo "suite molecule/${3:-default}/tests"; }
due_suites() { suites; }
run_pytest() { echo "folder ${*: -1}"; }
streamed() { true; }
main all
"""
# This is bin/test with steps that do nothing.
STEPS = """
source bin/test
for name in ensure_venv start_kernel start_early count_results record_pass python ansible; do
  eval "$name() { :; }"
done
run_step() { STATUS=0; echo "ran $1 ${PYTEST_OPTIONS[*]:2}"; }
main "$@"
"""
# This is a repository with the suites one and two, in which a run of bin/test has begun.
PASSES = """
set -euo pipefail
source "$0/bin/lib.sh"; source "$0/bin/results.sh"
commit() { git add .; git -c user.name=test -c user.email=test@example.com commit -qm change; }
git init -q; mkdir -p bin molecule/{one,two}; touch molecule/{one,two}/molecule.yml
cp "$0"/bin/{lib.sh,results.sh,version} bin; cp "$0/.python-version" .
echo 'ensure_venv() { antsibull-changelog() { echo "cut"; }; }' >>bin/lib.sh
printf '%s:\\n' one two >"$PASSED_FILE"; echo results.tsv >.gitignore; commit
ARTIFACTS=.; begin_results
eval "$1" >/dev/null
bin/version 2>&1
"""


def run(*command, cwd=PROJECT, **variables):
    """Run a command without the SHARE and ARTIFACTS that bin/test may have set."""
    variables |= {
        "HOME": str(Path.home()),
        "PATH": os.environ["PATH"],
        "PYTHONPATH": f"{PROJECT}:{PROJECT / 'collections'}",
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
    }
    return subprocess.run(
        command, cwd=cwd, env=variables, capture_output=True, text=True, check=False
    )


def test_bin_test_all_collects_every_machine_test(tmp_path):
    plan = run("bash", "-c", ALL, ARTIFACTS=tmp_path)
    assert plan.returncode == 0, plan.stdout + plan.stderr
    suites = re.findall(r"(?m)^suite (\S+)", plan.stdout)
    options = ("--collect-only", "-q", "--assert=plain", "-pno:cacheprovider", "-pxdist.plugin")
    listed = run(sys.executable, "-m", "pytest", *options, *suites)
    assert listed.returncode == 0, listed.stdout
    assert "deselected" not in listed.stdout
    files = list(PROJECT.glob("molecule/*/tests/*.py"))
    assert set(re.findall(r"(?m)^(\S+?)::(?:\w+::)?(test_\w+)", listed.stdout)) == {
        (str(file.relative_to(PROJECT)), name)
        for file in files
        for name in re.findall(r"def (test_\w+)", file.read_text())
    }

    search = ("git", "-c", "safe.directory=*", "grep", "-l", "mark[.]machines")
    others = run(*search, "--", "*.py", ":!molecule").stdout.split()
    folders = re.findall(r"(?m)^folder (.*)", plan.stdout)
    assert {str(Path(file).parent) for file in others} == set(folders)


def test_nine_runs_of_ci_cover_every_step_of_full(tmp_path):
    def steps(name):
        done = run("bash", "-c", STEPS, "-", name, ARTIFACTS=tmp_path, MONSTERSTACK_CACHE=tmp_path)
        assert done.returncode == 0, done.stdout + done.stderr
        return set(re.findall(r"(?m)^ran (\S+) (.*)", done.stdout))

    runs = [steps("ci") for _run in range(9)]
    always = {"ansible-lint", "archive", "package", "image", "kernel", "default"}
    assert set.intersection(*runs) == {(name, "") for name in always}
    rotated = set.union(*runs)
    assert {step for step in rotated if step[1]} == {
        (name, f"--slice={number}/{count}")
        for name, count in {"unit-extended": 4, "services-extended": 2}.items()
        for number in range(1, count + 1)
    }
    assert steps("fast") | {(name, "") for name, _slice in rotated} == steps("full")


def test_each_selected_file_is_in_one_slice(tmp_path):
    for name in ("a", "b", "b_unselected", "c"):
        (tmp_path / f"test_{name}.py").write_text("def test_one(): pass\ndef test_two(): pass\n")
    pytest_here = (
        sys.executable,
        "-m",
        "pytest",
        "-v",
        "-p",
        "tests.slices",
        "-k",
        "not unselected",
    )
    outputs = [run(*pytest_here, f"--slice={number}/2", cwd=tmp_path).stdout for number in (1, 2)]
    ran = ["".join(re.findall(r"test_(\w+)\.py::\w+ PASSED", output)) for output in outputs]
    assert ran == ["aacc", "bb"]


def test_there_are_at_most_nine_suites_and_each_has_its_last_passing_commit():
    passed = yaml.safe_load((PROJECT / "molecule/passed.yml").read_text())
    assert list(passed) == sorted(
        file.parent.name for file in PROJECT.glob("molecule/*/molecule.yml")
    )
    assert len(passed) <= 9
    assert all(commit is None or re.fullmatch("[0-9a-f]{8,}", commit) for commit in passed.values())


BOTH = "record_pass one; record_pass two"
VERSIONS = {
    "both passed": (BOTH, "cut"),
    "the record is committed": (f"{BOTH}; commit", "cut"),
    "between the suites too": ("record_pass one; commit; begin_results; record_pass two", "cut"),
    "one did not run": ("record_pass one", ": two. Run"),
    "a later commit": (f"{BOTH}; touch new; commit", ": one two. Run"),
    "two commits": (
        "record_pass one; touch new; commit; begin_results; record_pass two",
        ": one. Run",
    ),
    "a later edit": (f"{BOTH}; touch new", "committed sources"),
    "an edit before the run": (f"touch new; begin_results; {BOTH}; rm new", ": one two. Run"),
    "an edit during the run": (f"touch new; {BOTH}; rm new", ": one two. Run"),
    "some tests only": (f"PYTEST_ADDOPTS='-k x'; {BOTH}", ": one two. Run"),
}


@pytest.mark.parametrize(("before", "expected"), VERSIONS.values(), ids=VERSIONS)
def test_a_version_needs_every_suite_on_the_present_commit(tmp_path, before, expected):
    done = run("bash", "-c", PASSES, PROJECT, before, cwd=tmp_path)
    assert expected in done.stdout, done.stdout + done.stderr
    assert (done.returncode == 0) == (expected == "cut")


@pytest.fixture
def removed_lab(tmp_path):
    """Return an inventory in the labs' address range that no lab has a route for."""
    file = tmp_path / "hosts.yml"
    file.write_text("managers: {hosts: {m1: {ansible_host: 198.19.255.11}}}")
    return file


@pytest.mark.waits
def test_no_test_starts_on_a_removed_lab(removed_lab, tmp_path):
    shutil.copy(PROJECT / "molecule/conftest.py", tmp_path)
    (tmp_path / "test_suite.py").write_text("def test_one(): open('started', 'w').close()")
    done = run(sys.executable, "-m", "pytest", cwd=tmp_path, CLUSTER_INVENTORY=str(removed_lab))
    assert done.returncode == pytest.ExitCode.INTERRUPTED, done.stdout
    assert not (tmp_path / "started").exists()


@pytest.mark.waits
def test_converge_contacts_no_node_of_a_removed_lab(removed_lab, tmp_path):
    ssh = tmp_path / "ssh"
    ssh.write_text('#!/bin/sh\ntouch "$0.called"\nexit 255\n')
    ssh.chmod(0o755)
    playbook = ("ansible-playbook", "-i", removed_lab, "molecule/shared/converge.yml")
    done = run(*playbook, ANSIBLE_SSH_EXECUTABLE=str(ssh), LC_ALL="C.UTF-8")
    assert done.returncode != 0
    assert containment.DOWN in " ".join(done.stdout.split()), done.stdout + done.stderr
    assert not ssh.with_suffix(".called").exists()


def row(name, manager="", status="Ready", availability="Active"):
    state = {"Status": status, "Availability": availability}
    return {"Hostname": name, "ManagerStatus": manager, **state}


NODES = {
    "healthy": ([row("m", "Leader"), row("w")], 0),
    "down": ([row("m", "Leader"), row("w", status="Down")], 1),
    "drained": ([row("m", "Leader"), row("w", availability="Drain")], 1),
    "unreachable": ([row("m", "Unreachable"), row("w")], 1),
    "roles swapped": ([row("m"), row("w", "Leader")], 2),
    "missing": ([row("m", "Leader")], 1),
    "twice": ([row("m", "Leader"), row("w"), row("w")], 1),
}


@pytest.mark.parametrize(("rows", "count"), NODES.values(), ids=NODES)
def test_the_health_check_reports_each_node_in_an_unexpected_state(rows, count):
    assert len(health.node_problems(rows, ["m"], ["w"])) == count
