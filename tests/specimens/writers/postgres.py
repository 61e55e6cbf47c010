"""Format 4: run the stack postgres in its real image, and keep its repository and its volume."""

import ctypes
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from lab import mirror, postgres
from tests.postgres.stack import FOLDER, KEY, Stack, secrets_of
from tests.postgres.swarm import ENVIRONMENT, GATEWAY, Swarm, until

CLONE_NEWNET = 0x40000000
# A new cluster's backup has 3 MB, nearly all of it four copies of the catalog.
SHRINK = (
    "DROP SCHEMA information_schema CASCADE",
    "DELETE FROM pg_description",
    "DELETE FROM pg_collation WHERE oid >= 10000",
    "DELETE FROM pg_statistic",
    "VACUUM FULL",
)


def image(layer, root):
    subprocess.run(["tar", "-C", root, "--numeric-owner", "-xf", layer], check=True)
    shutil.copytree(FOLDER / "image", root / "srv", dirs_exist_ok=True)
    subprocess.run(["chroot", root, "sh", "/srv/install.sh"], env=ENVIRONMENT, check=True)
    (root / "run/secrets").mkdir()
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
    (root / "etc/resolv.conf").write_text(f"nameserver {GATEWAY}\noptions timeout:1\n")


def write(swarm, target):
    def sql(statement, database="shop_main"):
        return stack.member.output("psql", "-qAt", database, "-c", statement)

    stack, volume, repository = Stack(swarm), swarm.volume("a"), swarm.volume("shared")
    stack.seed("a")
    stack.start("a")
    stack.provide("shop")
    sql("SET ROLE shop_main; CREATE TABLE notes AS SELECT 'in the backup' AS note")
    sql("ALTER DATABASE template1 IS_TEMPLATE false")
    sql("DROP DATABASE template1")
    for database in ("postgres", "shop_main"):
        for statement in SHRINK:
            sql(statement, database)
    sql("SELECT pg_switch_wal()")
    swarm.stop(swarm.on("a"))
    for file in (volume / "postgres/base/4").glob("[0-9]*"):  # template0
        file.unlink()

    stack.env["REPOSITORY"] = "/mnt/backups"
    stack.start("a")
    until(lambda: "postgres_backup_age_seconds" in stack.metrics("a"), pause=3)
    sql("INSERT INTO notes VALUES ('in the WAL')")
    stack.provide("shop", release=2)
    sql("INSERT INTO notes VALUES ('after release 2')")
    segment = sql("SELECT pg_walfile_name(pg_switch_wal() - 1)")
    until(lambda: list(repository.rglob(f"{segment}-*.zst")))
    swarm.stop(swarm.on("a"))

    tar = ["tar", "--owner=999", "--group=999", "--numeric-owner", "-caf"]
    subprocess.run([*tar, target / "repository.tar.gz", "-C", repository, "."], check=True)
    large = ("postgres/base/*/*", "postgres/global/[0-9]*", "postgres/pg_wal/*", "*.tmp")
    excluded = [f"--exclude=./{pattern}" for pattern in large]
    subprocess.run([*tar, target / "volume.tar.xz", *excluded, "-C", volume, "."], check=True)
    keys = {"key": KEY, "secrets": secrets_of("shop")}
    (target / "keys.json").write_text(json.dumps(keys, indent=1) + "\n")


def main(target, layer=""):
    work = Path(tempfile.mkdtemp(prefix="specimen"))
    (work / "root").mkdir()
    image(layer or mirror.parts(postgres.BASE)[1], work / "root")
    assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0
    swarm = Swarm(work / "root", work)
    print("The tasks' logs and the whole volume are in", work, flush=True)
    try:
        write(swarm, Path(target))
    finally:
        swarm.close()


main(*sys.argv[1:])
