"""From bare hosts of three kinds to Docker 26.1, and on to 28.5. The tests are one sequence."""

import re
import subprocess
from contextlib import contextmanager

import pytest

from tests.machines import tiny
from tests.machines.cluster import cluster, note, result

pytestmark = pytest.mark.machines

# As a real server does, it serves on for a moment after SIGTERM.
DRAINING = "import signal, threading, os\n" + (
    "signal.signal(15, lambda *_: threading.Timer(4, os._exit, [0]).start())\n"
)


@pytest.fixture(scope="module")
def stack(tmp_path_factory):
    made = tiny.Tiny(tmp_path_factory.mktemp("tiny"))
    web = tiny.page(deploy={"replicas": 3}, networks=["inner"], stop_grace_period="8s")
    web["command"][-1] = DRAINING + tiny.SERVER
    web["healthcheck"] = {**tiny.HEALTHY, "interval": "3s", "timeout": "10s", "start_period": "30s"}
    inner = {"driver_opts": {"encrypted": "true"}}
    made.write({"web": web}, networks={"inner": inner}, probe=tiny.PROBE)
    return made


@contextmanager
def dropping(rule):
    """The provider's firewall drops this between the machines."""
    nft = ["ip", "netns", "exec", cluster().machines.netns, "nft"]
    chain = f"chain between {{ type filter hook forward priority 0; {rule} drop; }}"
    subprocess.run([*nft, f"table bridge provider {{ {chain}; }}"], check=True)
    try:
        yield
    finally:
        subprocess.run([*nft, "delete table bridge provider"], check=True)


def errors():
    return " ".join(result("site.yml")["errors"])


def engines():
    """{node: the engine's version, or '' without one}"""
    asked = "command -v docker >/dev/null || exit 0; docker version -f '{{.Server.Version}}'"
    return {node.name: node.run(asked)[:4] for node in cluster().nodes}


BARE = {"rocky": "", "ubuntu": "", "debian": "26.1"}


def test_a_dry_run_installs_nothing(stack):
    given = ("-e", f"stack={stack.name}", "-e", f"stacks_dir={stack.stacks}")
    run = cluster().playbook("site.yml", "--check", *given)
    assert run.code == 0, run.output
    assert all(run.recap[name]["changed"] for name in BARE)
    assert engines() == BARE


def test_a_repository_with_another_key_is_not_trusted(stack):
    run = stack.run("site.yml", "docker_engine_repository_fingerprint=" + "0" * 40)
    assert run.code != 0, run.output
    assert "0" * 40 in errors()
    assert engines() == BARE
    for name in ("rocky", "ubuntu"):
        cluster().node(name).run("test ! -e /etc/monsterstack-swarm-docker.asc")


def test_a_closed_port_is_named_at_the_join(stack):
    cluster().node("debian").run("sysctl -w fs.inotify.max_user_instances=8192")
    with dropping("tcp dport 2377"):
        run = stack.run("site.yml")
    assert run.code != 0, run.output
    assert "2377" in errors()
    assert set(engines().values()) == {"26.1"}
    assert cluster().node("debian").run("sysctl -n fs.inotify.max_user_instances") == "8192\n"
    assert cluster().node("ubuntu").run("sysctl -n fs.inotify.max_user_instances") == "1024\n"


def test_blocked_esp_is_named_until_it_passes(stack):
    with dropping("ip protocol esp"):
        for _run in ("the join", "the next run"):
            run = stack.run("site.yml")
            assert run.code != 0, run.output
            assert "ESP" in errors()
            assert cluster().managers[0].run("docker service ls -q") == ""


def test_the_cluster_runs_the_stack_and_a_second_run_changes_nothing(stack):
    run = stack.run("site.yml")
    assert run.code == 0, run.output
    assert [one["verdict"] for one in result("site.yml")["releases"]] == ["converged"]
    rocky = cluster().node("rocky")
    assert rocky.docker("info --format json")["Swarm"]["Cluster"]["DataPathPort"] == 8472
    rules = rocky.run("firewall-cmd --list-rich-rules")
    allowed = set(re.findall(r'address="(\S+)" port port="8472"', rules))
    assert allowed == {node.address for node in cluster().workers}
    run = stack.run("site.yml", "docker_engine_source=docker", "docker_engine_version=28.5")
    assert (run.code, run.changed) == (0, 0), run.output
    assert set(engines().values()) == {"26.1"}


def test_no_node_is_upgraded_to_a_version_that_breaks_the_cluster(stack):
    before = cluster().stack_tasks(stack.name)
    words = ("do=upgrade", "docker_engine_source=docker", "docker_engine_version=29.1")
    run = stack.run("playbooks/maintenance.yml", *words)
    assert run.code != 0, run.output
    assert "moby#51798" in " ".join(result("maintenance.yml")["errors"])
    assert (set(engines().values()), cluster().stack_tasks(stack.name)) == ({"26.1"}, before)


def test_an_upgrade_loses_no_request(stack):
    words = ("do=upgrade", "docker_engine_source=docker", "docker_engine_version=28.5")
    run = stack.run("playbooks/maintenance.yml", *words)
    assert run.code == 0, run.output
    assert set(engines().values()) == {"28.5"}
    probes = result("maintenance.yml")["probes"]
    counts = {key: sum(probe[key] for probe in probes) for key in ("requests", "failed")}
    note("distributions", "upgrade", seconds=run.seconds, **counts)
    assert len(probes) >= 3
    assert counts["requests"] > 100
    assert counts["failed"] == 0
    before = cluster().stack_tasks(stack.name)
    again = stack.run("playbooks/maintenance.yml", *words)
    assert again.code == 0, again.output
    assert cluster().stack_tasks(stack.name) == before
    assert result("maintenance.yml")["probes"] == []


def test_a_running_cluster_takes_another_mtu(stack):
    run = stack.run("site.yml", "swarm_mtu=1400")
    assert run.code == 0, run.output
    for node in cluster().nodes:
        assert max(node.overlay_mtus()) == 1400 - 50  # VXLAN's headers
    assert [probe["failed"] for probe in result("site.yml")["probes"]] == [0, 0, 0]
    run = stack.run("site.yml")
    assert (run.code, run.changed) == (0, 0), run.output
