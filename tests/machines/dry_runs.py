"""A dry run that must succeed, and must leave the servers as they were."""

import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import background
from tests.machines.cluster import cluster

# The edge renews its files by itself.
BUSY = ("edge_.*",)

# The clean-up after the last release writes to the registry's volume.
CLEANED_UP = f"[ ! -e {background.BUSY} ] || flock {background.BUSY} true\n"
# Each line that this prints is one fact of a node. Timers create and remove the runs of jobs.
FACTS = r"""set -e
ours=$(ls -d /etc/docker /etc/hosts /etc/systemd/system /etc/sysctl.d /etc/*swarm* \
  /usr/local/lib/swarm-* /var/lib/monsterstack-swarm* 2>/dev/null || true)
find $ours ! -type d ! -name '*.pyc' -printf 'file %p %s %T@ %m %U\n'
systemctl list-units --plain --no-legend --state=active --type=timer | awk '{print "timer", $1}'
echo "boot $(cat /proc/sys/kernel/random/boot_id)"
systemctl is-active --quiet docker || exit 0
echo "engine $(systemctl show --property InvocationID docker)"
for volume in $(docker volume ls -q | grep -vE '^[0-9a-f]{64}$'); do
  data=/var/lib/docker/volumes/$volume/_data
  echo "volume $volume $(stat -c '%i %w' $data)"
  find $data -ignore_readdir_race -mindepth 1 \( -type d -printf "data $volume %P\n" \
    -o -printf "data $volume %P %i %s %T@ %m %U\n" \)
done
swarm=$(docker info --format '{{.Swarm.NodeID}} {{.Swarm.ControlAvailable}}')
echo "member $swarm"
[ "${swarm#* }" = true ] && timeout 20 docker node ls >/dev/null 2>&1 || exit 0
docker info --format 'swarm {{json .Swarm.Cluster.Spec}}'
docker node inspect --format 'node {{.ID}} {{json .Spec}}' $(docker node ls -q)
docker network ls --filter scope=swarm --format 'network {{.Name}} {{.ID}}'
for kind in secret config; do
  docker $kind ls -q |
    xargs -r docker $kind inspect --format "$kind {{.Spec.Name}} {{.ID}} {{json .Spec.Labels}}"
done
all=$(docker service ls -q)
runs=$(docker service ls -q --filter label=monsterstack.swarm.job.run)
services=$(echo "$all" | grep -vxF "${runs:-none}") || exit 0
docker service inspect --format 'service {{.Spec.Name}} {{json .Spec}}' $services
docker service ps --filter desired-state=running --format 'task {{.Name}} {{.ID}}' $services
"""
# The timers keep a scheduled job's state and logs in configs with this label.
JOB_STATE = '"monsterstack.swarm.job.service":'
# A running database rewrites its other files. A replaced database has a new one of these.
DATABASE = re.compile(r"data (\S+) (?:\S+/)?(?:PG_VERSION|ibdata1) ")


def steady_facts(text, busy=()):
    """Return the lines of FACTS that no running service changes."""
    facts, patterns = set(), (*BUSY, *busy)
    databases = {found[1] for line in text.splitlines() if (found := DATABASE.match(line))}
    for line in filter(str.strip, text.splitlines()):
        words = line.split()
        if words[0] == "config" and JOB_STATE in line:
            continue
        if words[0] != "data":
            facts.add(line)
        elif DATABASE.match(line):
            facts.add(" ".join(words[:4]))  # up to its inode
        elif words[1] not in databases and not any(re.fullmatch(p, words[1]) for p in patterns):
            facts.add(line)
    return facts


def _state(nodes, busy):
    def of(node):
        text = node.run(CLEANED_UP + FACTS, 300)
        return {f"{node.name}: {fact}" for fact in steady_facts(text, busy)}

    with ThreadPoolExecutor() as pool:
        return set().union(*pool.map(of, nodes))


@contextmanager
def unchanged(nodes=(), busy=()):
    """Fail if the block changes these nodes, by default all, or the swarm that they manage.

    That covers services, tasks, nodes, networks, secrets, configs with the records and locks,
    volumes with their files, units, and the collection's files. `busy` are patterns of volumes
    to which a service writes meanwhile; their files are not compared.
    """
    nodes = nodes or cluster().nodes
    before = _state(nodes, busy)
    yield
    after = _state(nodes, busy)
    changes = [f"{'-' if fact in before else '+'} {fact}" for fact in sorted(before ^ after)]
    assert not changes, "\n".join(changes)


def dry_run(start, *words, nodes=(), busy=(), **more):
    """Call `start(*words, "--check", **more)`, and return its Run for assertions on the plan.

    `start` runs a playbook or the command, for which --check is another name of --dry-run. A unit
    test finds each playbook's dry run by `words`, so write them as literals or module constants.
    """
    with unchanged(nodes, busy):
        run = start(*words, "--check", **more)
        assert run.code == 0, run.output
    return run
