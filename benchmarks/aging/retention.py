"""Releases and previews pass every retention limit twice, and the cluster does not grow."""

import os
from pathlib import Path

from tests.machines.cluster import cluster
from tests.machines.storage import Stack, image, service

LAYER = 8 * 2**20  # bytes that each build adds
LIMITS = {"stack_releases_kept": 2, "registry_keep_days": 0, "images_build_cache_limit": "1MB"}
STORAGE = "/var/lib/docker/volumes/registry_data/_data/docker/registry/v2"
BY_HAND = "registry.swarm.internal:5443/lasting/web:by-hand"


def release(stack: Stack, tag: int) -> None:
    context = stack.folder / "web"
    context.mkdir(exist_ok=True)
    (context / "version").write_text(str(tag))
    (context / "filling").write_bytes(os.urandom(LAYER))
    (context / "Dockerfile").write_text(f"FROM {image()}\nCOPY version filling /\n")
    web = service(
        on="node.role == worker", image=f"{stack.name}/web:${{TAG:-1}}", build={"context": "web"}
    )
    stack.write({"web": web}, {})
    stack.succeed("rolling_update.yml", tag=str(tag), **LIMITS)
    for node in cluster().nodes:  # they remove old images after the release
        node.run("flock /run/monsterstack-background true")


def objects() -> dict[str, int]:
    """Count Swarm's objects and each node's images."""
    kinds = ("service", "config", "secret", "network")
    found = {kind: cluster().managers[0].run(f"docker {kind} ls -q") for kind in kinds}
    found |= {node.name: node.run("docker images -aq") for node in cluster().nodes}
    return {name: len(set(ids.split())) for name, ids in found.items()}


def disk_use() -> dict[str, int]:
    """Measure each node's images, build cache and volumes in bytes, without Raft's log."""
    folders = "$(ls -d /var/lib/docker /var/lib/containerd 2>/dev/null)"
    command = f"du -sbxc --exclude=swarm {folders} | tail -1 | cut -f1"
    return {node.name: int(node.run(command)) for node in cluster().nodes}


def check_growth(folder: Path) -> None:
    manager, worker, lasting = cluster().managers[0], cluster().workers[0], Stack(folder, "lasting")
    # A stopped task keeps its image, so the task history is a retention limit too.
    history = "docker info -f '{{.Swarm.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit}}'"
    limit = manager.run(history).strip()
    manager.run("docker swarm update --task-history-limit 1")
    release(lasting, 1)
    manager.run(f"tar -c /etc/hostname | docker import - {BY_HAND} && docker push {BY_HAND}")
    release(lasting, 2)
    counts, sizes = [], []
    for tag in (3, 4, 5):
        release(lasting, tag)
        preview = Stack(folder, f"preview-{tag}")
        release(preview, tag)
        preview.succeed("playbooks/teardown.yml", confirm=preview.name, volumes=True, **LIMITS)
        counts.append(objects())
        sizes.append(disk_use())

    assert counts == [counts[0]] * 3, counts
    assert all(sizes[-1][name] - size < LAYER for name, size in sizes[0].items()), sizes
    assert "preview" not in manager.run(f"ls {STORAGE}/repositories")
    tags = manager.run(f"ls {STORAGE}/repositories/lasting/web/_manifests/tags | grep -v ^src-")
    assert tags.split() == ["4", "5", "by-hand"]
    manager.run(f"docker rmi {BY_HAND} && docker pull {BY_HAND}")

    manager.run("docker builder prune --force")  # the doctor's advice for a full disk
    # The worker has to pull the recorded release from the pruned registry.
    previous = "docker images -aqf label=org.opencontainers.image.version=4"
    worker.run(f"docker rmi -f $({previous} | sort -u)")
    lasting.succeed("playbooks/rollback.yml", **LIMITS)
    assert lasting.inside("cat", "/version") == "4"
    lasting.remove()
    manager.run(f"docker swarm update --task-history-limit {limit}")
