"""The machinery of the suites on machines: their samples, and the check between their tests."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.machines import containment, health, sampling
from tests.unit.playing import PROJECT

CASES = [(f"{group}{number}", group, 2) for group in "ab" for number in range(7)]
# This is `bin/test all`, with steps that print what they would run on machines.
ALL = """
source bin/test
for name in ensure_{venv,packages,lab_packages} start_kernel count_results python ansible \\
  step_{kernel,image,galaxy} \\
  $(printf 'step_%s\\n' "${STEPS[@]}" | sed -n 's/|\\(fast\\|ci\\|[1-3]\\)|.*//p'); do
  eval "$name() { :; }"
done
step_molecule() { molecule test; }
molecule() { echo "suite molecule/${3:-default}/tests $(printenv SEED)"; }
run_pytest() { echo "folder ${*: -1}"; }
streamed() { true; }
main all
"""
# This is bin/test with steps that do nothing.
STEPS = """
source bin/test
for name in ensure_venv start_kernel start_early count_results python ansible; do
  eval "$name() { :; }"
done
run_step() { STATUS=0; }
main "$@"
"""
SUITE = """
import os, pytest
pytestmark = pytest.mark.sampled(1, "group")
def fault(): assert "FAULT" not in os.environ
def test_good(): pass
def test_bad(): fault()
def test_untidy(request): request.addfinalizer(fault)
"""


def run(*command, cwd=PROJECT, **variables):
    """Run a command without the SEED and PASSED_TESTS that bin/test may have set."""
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
    seeds = dict(re.findall(r"(?m)^suite (\S+) (.*)", plan.stdout))
    (seed,) = set(seeds.values())
    options = ("--collect-only", "-q", "--assert=plain", "-p", "no:cacheprovider")
    listed = run(sys.executable, "-m", "pytest", *options, *seeds, SEED=seed)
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


def test_four_runs_of_ci_cover_every_step_of_full(tmp_path):
    def steps(name):
        done = run("bash", "-c", STEPS, "-", name, ARTIFACTS=tmp_path, MONSTERSTACK_CACHE=tmp_path)
        assert done.returncode == 0, done.stdout + done.stderr
        return set(re.findall(r"(?m)== \d+/\d+ ([\w-]+):", done.stdout))

    runs = [steps("ci") for _run in range(4)]
    assert set.intersection(*runs) == {"ansible-lint", "archive", "package", "molecule"}
    assert set.union(steps("fast"), *runs) == steps("full")
    assert not steps("fast") & set.union(*runs)


def test_a_seed_repeats_its_sample_whatever_else_is_collected():
    out = sampling.left_out(CASES, 7)
    assert sorted(name[0] for name in out) == list("aaaaabbbbb")
    assert sampling.left_out(reversed(CASES[:7]), 7) == {name for name in out if name[0] == "a"}


@pytest.mark.parametrize("first", [0, 3, 9999])
def test_consecutive_seeds_cover_every_case(first):
    assert not set.intersection(*(sampling.left_out(CASES, first + step) for step in range(4)))


@pytest.fixture
def run_suite(tmp_path):
    """Return a function that runs SUITE under a name, and gives its exit code and its tests."""
    shutil.copy(PROJECT / "molecule/conftest.py", tmp_path)

    def run_as(name, **variables):
        (tmp_path / name / "tests").mkdir(parents=True, exist_ok=True)
        (tmp_path / name / "tests/test_suite.py").write_text(SUITE)
        done = run(sys.executable, "-m", "pytest", "-v", name, cwd=tmp_path, **variables)
        return done.returncode, sorted(set(re.findall(r"::test_(\w+)", done.stdout)))

    return run_as


@pytest.mark.waits
def test_samples_rotate_between_runs_unaffected_by_an_explicit_seed(run_suite):
    first = run_suite("rented")
    assert run_suite("rented", SEED="4") == (0, ["good"])
    runs = [first, run_suite("rented"), run_suite("rented")]
    assert sorted(runs) == [(0, ["bad"]), (0, ["good"]), (0, ["untidy"])]


@pytest.mark.waits
def test_only_an_independent_suite_resumes_after_its_passed_tests(run_suite):
    resuming, every = {"SEED": "all", "PASSED_TESTS": "passed.txt"}, ["bad", "good", "untidy"]
    assert run_suite("rented", FAULT="1", **resuming) == (1, every)
    assert run_suite("rented", **resuming) == (0, ["bad", "untidy"])
    assert run_suite("rented", **resuming) == (0, [])
    assert run_suite("pipeline", **resuming) == run_suite("pipeline", **resuming) == (0, every)


@pytest.fixture
def removed_lab(tmp_path):
    """Return an inventory in the labs' address range that no lab has a route for."""
    file = tmp_path / "hosts.yml"
    file.write_text("managers: {hosts: {m1: {ansible_host: 198.19.255.11}}}")
    return file


@pytest.mark.waits
def test_no_test_starts_on_a_removed_lab(run_suite, removed_lab, tmp_path):
    variables = {"SEED": "all", "PASSED_TESTS": "passed.txt", "CLUSTER_INVENTORY": str(removed_lab)}
    assert run_suite("rented", **variables)[0] == pytest.ExitCode.INTERRUPTED
    assert not (tmp_path / "passed.txt").exists()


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
