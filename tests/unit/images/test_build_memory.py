"""A build's steps are limited, and no container is."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.build_memory import (
    LEAST,
    Guard,
    limit_of,
)

MB = 2**20


@pytest.mark.parametrize(
    ("own", "available", "limit"),
    [(0, 600, 500 * MB), (300, 300, 500 * MB), (300, 50, 250 * MB), (0, 80, LEAST)],
    ids=["at the start", "half-way", "a task has grown", "a full node"],
)
def test_the_build_memory_limit_leaves_a_tenth_of_the_memory_free(own, available, limit):
    assert limit_of(own * MB, available * MB, 1000 * MB) == limit


@pytest.mark.parametrize(
    ("cgroup", "is_step"),
    [
        ("system.slice/system.slice:docker:q1", True),
        ("system.slice:docker:q1", True),
        ("docker/buildkit/q1", True),
        ("system.slice/docker-0a1b.scope", False),
        ("system.slice/docker.service", False),
        ("docker/0a1b", False),
    ],
)
def test_only_the_cgroups_of_build_steps_get_a_memory_limit(tmp_path, cgroup, is_step):
    files = {
        f"{cgroup}/cgroup.procs": "6\n7\n",  # the first one has ended
        f"{cgroup}/memory.stat": f"anon {90 * MB}\nfile {500 * MB}\nshmem {10 * MB}\n",
        f"{cgroup}/memory.max": "max",
        "proc/7/oom_score_adj": "-500",
        "proc/meminfo": "MemTotal: 1024000 kB\nMemAvailable: 512000 kB\n",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    Guard(tmp_path, tmp_path / "proc").confine()
    found = [(tmp_path / n).read_text() for n in (f"{cgroup}/memory.max", "proc/7/oom_score_adj")]
    assert found == ([str(500 * MB), "1000"] if is_step else ["max", "-500"])
