"""A project of version 1.1 with backups, staging and a moved database is taken over."""

import json
import shutil
import uuid

import pytest

from tests.machines import postgres, s3
from tests.machines.cluster import PROJECT, cluster, until
from tests.machines.command import KEPT, monsterstack, started
from tests.machines.growth import VARIABLES, Repository, mirror, orders
from tests.machines.released import released

pytestmark = [pytest.mark.machines, pytest.mark.scenario("upgrade")]

VERSION = "1546cc9a"
HOME = KEPT / "takeover-database"
STAGING = "staging.shop.test"
SHOP = ("--stack", "shop")
INTERRUPTED = 99  # Ansible's exit code after Ctrl-C
SETTINGS = """\
postgres_env: {DEBIAN_IMAGE: "{{ lab_mirror }}/debian-patroni:17", MEMORY: 512M}
postgres_proxy_image: "{{ lab_mirror }}/debian-haproxy:3.0"
swarm_heartbeat_period: 20
"""


class Shop(Repository):
    """`version` is the checkout whose command runs."""

    stack, sources = "shop", PROJECT / "molecule/takeover/shop"

    def __init__(self, version=PROJECT, domain=None):
        super().__init__(HOME / self.stack, domain)
        self.version = version
        self._writes = HOME / f"{self.domain}.writes"

    def new_values(self):
        return {"POSTGRES_PASSWORD": uuid.uuid4().hex, "REGISTRY": mirror()}

    def run(self, *words, env=()):
        return monsterstack(self.folder, *words, version=self.version, env=env)

    def browser(self, _node=None):
        ca = next(self.folder.glob("credentials/**/edge_ca.pem"))
        return self.client(self.domain, cluster().managers[0].address, ca)

    def init(self):
        self.create()
        host = f"ops@{cluster().managers[0].address}"
        self.succeed("init", ".", "--host", host, "--domain", self.domain)
        lab, variables = cluster().inventory / "group_vars/all", self.folder / VARIABLES / "lab"
        shutil.copytree(lab / "shared", variables)
        shutil.copy(lab / "lab.yml", variables)
        (variables / "postgres.yml").write_text(SETTINGS)

    def send(self, text, _node=None):
        assert self.browser().post(f"/texts/{text}") == text

    def page(self):
        return self.browser().request("/")

    def texts(self):
        found = json.loads(self.browser().request("/texts"))
        return {place: set(texts) for place, texts in found.items()}

    def stored(self, _node=None):
        return self.texts()["rows"]


def running():
    engines = "systemctl show --property ActiveEnterTimestampMonotonic docker containerd"
    listing = "docker ps --no-trunc --filter label=com.docker.swarm.task.id --format {{.Names}}"
    return cluster().managers[0].run(f"{listing} | sort; {engines}")


def sql(statement):
    return postgres.inside(cluster().managers[0], postgres.MEMBER, f"psql -Atc '{statement}'")


@pytest.fixture
def home():
    shutil.rmtree(HOME, ignore_errors=True)
    HOME.mkdir(parents=True)
    return HOME


@pytest.fixture
def earlier(home):
    """The earlier version deploys the shop on a new machine."""
    released(VERSION, home / VERSION)
    cluster().lab("mirror", "debian-patroni:17", "library/postgres:17")
    cluster().empty()
    shop = Shop(home / VERSION)
    shop.init()
    shop.succeed("apply")
    # The service db has no health check, so the release does not wait for its initdb.
    until(lambda: shop.send("before-the-move") or True, 180, "the first write")
    return shop


@pytest.fixture
def bucket(home):
    address, tls = str(cluster().machines.host_address), home / "s3.key"
    (home / "s3.pem").write_text(s3.certificate(tls, address))
    with s3.server(home / "s3", address, 9000, tls) as url:
        yield f"s3:{url}/backups"


@pytest.fixture
def backed_up_at(earlier, bucket):
    """The earlier version moves the database and makes backups. Return a time for a restore."""
    shop = earlier
    shop.succeed("add-backups", bucket, env={**s3.LOGIN, "AWS_CA_BUNDLE": str(HOME / "s3.pem")})
    shop.succeed("move-database", "db", "--yes")
    # Staging comes after the move, so it starts on the stack postgres and needs no move of its own.
    shop.succeed("add-staging", STAGING)
    shop.succeed("deploy", "--stack", "shop-staging")
    shop.commit("Deploy to a server")
    Shop(domain=STAGING).send("staged")
    shop.succeed("postgres", "backup")
    shop.send("backed-up")
    shop.succeed("volume", "backup")
    moment = sql("SELECT now()").replace(" ", "T")
    shop.send("latest")
    return moment


def test_a_moved_database_is_taken_over_deploys_rolls_back_and_restores(backed_up_at):
    shop, staging, before = Shop(), Shop(domain=STAGING), running()
    saved = {"before-the-move", "backed-up"}
    everything = dict.fromkeys(("rows", "files"), saved | {"latest"})
    run = shop.succeed("apply")
    assert running() == before, run.output
    assert not shop.succeed("apply").result["changed"]

    # The file is a config. A plain rollback would skip a change of the environment alone.
    shop.edit("server.py", "edition-1", "edition-2")
    shop.succeed("deploy", *SHOP)
    assert (shop.page(), staging.page(), shop.texts()) == ("edition-2", "edition-1", everything)
    shop.succeed("rollback", *SHOP)
    until(lambda: shop.page() == "edition-1", 60, "the earlier version's release")
    # Release 1 still has the service db.
    assert "shop_main" in shop.change_nothing("rollback", "1", *SHOP, code=2).errors
    assert shop.texts() == everything

    shop.succeed("postgres", "restore", "shop_main", "--to-time", backed_up_at, "--yes")
    shop.succeed("volume", "restore", "uploads", *SHOP, "--yes")
    until(lambda: shop.texts() == {"rows": saved, "files": saved}, 60, "the backups' data")
    assert staging.texts() == {"rows": {"staged"}, "files": {"staged"}}


def replicas(service):
    """Return the replicas that the specification asks for, or None without that service."""
    lines = cluster().managers[0].run("docker service ls --format '{{.Name}} {{.Replicas}}'")
    found = dict(line.split()[:2] for line in lines.splitlines()).get(service)
    return found and int(found.partition("/")[2])


def test_a_move_into_the_earlier_versions_postgres_survives_three_interruptions(earlier):
    shop, staging, stack = Shop(), Shop(domain=STAGING), "shop-staging"
    earlier.succeed("add-staging", STAGING)
    earlier.succeed("deploy", "--stack", stack)
    until(staging.store, 180, "staging's first write")
    earlier.succeed("move-database", "db", *SHOP, "--yes")
    move, manager = ("move-database", "db", "--stack", stack, "--yes"), cluster().managers[0]

    def has_written_to_the_copy():
        count = len(staging.acknowledged())
        return until(lambda: len(staging.acknowledged()) > count, 2) is not None

    moments = {
        "the writers stop": lambda: replicas(f"{stack}_web") == 0,
        "the handover": lambda: replicas(f"{stack}_db") == 0,
        "a write to the new database": has_written_to_the_copy,
    }
    with orders(staging):
        for what, has_come in moments.items():
            with started(shop.folder, *move) as command:
                until(has_come, 300, what)
            assert command.returncode == INTERRUPTED, what
            until(lambda: "_lock" not in manager.run("docker config ls"), 30, "the lock's release")
        shop.succeed(*move)
    assert replicas(f"{stack}_db") is replicas(f"{stack}-maintenance") is None
    assert not shop.change_nothing(*move).changed
    assert shop.stored() == {"before-the-move"}
