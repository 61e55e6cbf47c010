"""Backups give single files and rows, fill staging, rehearse releases and upgrade a database."""

import json
import subprocess
import time
import uuid

import pytest

from tests.conda import installed
from tests.machines import growth, servers
from tests.machines.cluster import cluster, note, until
from tests.machines.command import started
from tests.unit.receiver import receiver

pytestmark = [pytest.mark.machines, pytest.mark.usefixtures("bucket")]

STAGING = ("--stack", "ledger-staging")


@pytest.fixture
def ledger():
    return servers.Ledger()


@pytest.fixture
def staging():
    return servers.Ledger(domain="staging.ledger.test")


def node_of(service):
    ((node, _container),) = cluster().containers(service)
    return node


def production():
    """Return the specs and the containers of the stack ledger."""
    names = ("ledger_web", "ledger_db")
    return [(cluster().service(name), cluster().containers(name)) for name in names]


def downloaded(project, *words):
    return project.folder / project.succeed("volume", "download", *words).output.splitlines()[-1]


def test_a_second_project_has_a_database_uploads_and_staging(shop, ledger):
    ledger.join(shop)
    for _text in range(3):
        ledger.store()
    shop.succeed("volume", "backup")


def test_a_deleted_row_and_a_deleted_file_come_back_without_ssh(shop, ledger):
    text, stack = min(ledger.acknowledged()), ("--stack", "ledger")
    path, before = f"/app/uploads/{text}", time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime())
    psql = ("exec", *stack, "db", "--", "psql", "-U", "ledger", "-c")
    ledger.succeed("exec", *stack, "web", "--", "rm", path)
    ledger.succeed(*psql, f"DELETE FROM notes WHERE text = '{text}'")
    shop.succeed("volume", "backup")
    untouched = production()

    assert "/app/uploads" in ledger.succeed("volume", "files", *stack).output
    assert text not in ledger.succeed("volume", "files", *stack, "/app/uploads").output
    assert downloaded(ledger, *stack, path).read_text() == text
    folder = downloaded(ledger, *stack, "/app/uploads", "--snapshot", before)
    assert {file.name for file in folder.iterdir()} == ledger.acknowledged()
    assert f"{text}\t" in downloaded(ledger, *stack, "db", "--snapshot", before).read_text()
    assert f"{text}\t" not in downloaded(ledger, *stack, "db").read_text()
    assert not ledger.git("status", "--porcelain")

    assert ledger.succeed("volume", "restore-file", *stack, path, "--dry-run").changed
    assert text not in ledger.uploads()
    assert ledger.succeed("volume", "restore-file", *stack, path).changed
    assert not ledger.succeed("volume", "restore-file", *stack, path).changed
    ledger.succeed(*psql, f"INSERT INTO notes (text) VALUES ('{text}')")
    assert ledger.uploads() == ledger.stored() == ledger.acknowledged()
    assert production() == untouched


def test_a_bundled_database_is_downloaded_as_it_was(shop):
    early = shop.store()
    time.sleep(2)
    moment = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() - 1))
    late = shop.store()
    past = downloaded(shop, "--stack", "shop", "shop_main", "--snapshot", moment).read_text()
    assert (early in past, late in past) == (True, False)
    assert late in downloaded(shop, "--stack", "shop", "shop_main").read_text()


def test_staging_gets_productions_data_and_keeps_its_password(ledger, staging):
    ledger.store()
    staging.send("only-in-staging")
    untouched = production()
    assert "--stack ledger-staging" in ledger.run("volume", "load", "--stack", "ledger").errors

    run = ledger.succeed("volume", "load", *STAGING, "--snapshot", "now")

    note("servers", "load", seconds=run.seconds)
    assert "not anonymised" in run.output
    assert staging.stored() == staging.uploads() == ledger.acknowledged()
    assert not ledger.succeed("volume", "load", *STAGING).changed
    assert production() == untouched


def test_staging_gets_the_bundled_database_with_the_uploads(shop):
    copy = servers.Shop(domain="staging.shop.test")
    with shop.editing(servers.DEFINITION) as document:
        del document["stack_definition"]["public_ports"]  # two stacks cannot publish one port
    shop.succeed("add-staging", copy.domain)
    shop.succeed("deploy", "--stack", "shop-staging")
    shop.commit("Add staging")
    row, upload = shop.store(), shop.upload()
    shop.succeed("volume", "load", "--stack", "shop-staging", "--snapshot", "now")
    until(lambda: row in copy.stored(), 60, "the copied row")
    assert upload in copy.uploads()


def test_a_rehearsal_passes_a_new_column_and_reports_a_dropped_one(ledger):
    untouched, schema = production(), (ledger.folder / "schema.sql").read_text()

    def rehearse(statement):
        ledger.write("schema.sql", f"{schema}ALTER TABLE notes {statement};\n")
        run = ledger.run("deploy", "--rehearse", *STAGING)
        result = json.loads((ledger.folder / "artifacts/rehearse/result.json").read_text())
        return run, result["rehearsal"]

    run, result = rehearse("ADD COLUMN IF NOT EXISTS day date; SELECT pg_sleep(3)")
    note("servers", "rehearsal", seconds=run.seconds)
    assert (run.code, result["can_roll_back"]) == (0, True), run.output
    assert result["jobs"]["migrate"] >= 3
    ledger.write("page.sql", "SELECT text FROM notes")
    run, result = rehearse("DROP COLUMN author")
    assert (run.code, result["can_roll_back"]) == (2, False), run.output
    assert not ledger.succeed("deploy", *STAGING).changed
    assert production() == untouched
    ledger.git("checkout", ".")


def push_postgres_18(node):
    """Put conda-forge's server into the lab's image, with the official image's layout."""
    old, prefix = f"{growth.mirror()}/library/postgres:17", installed("postgresql=18").parent
    node.run(f"docker pull -q {old} && rm -rf /tmp/18 && mkdir -m 777 /tmp/18", 300)
    packing = ["tar", "-cf-", "--exclude=*.a", "--exclude=include", "-C/", str(prefix)[1:]]
    with subprocess.Popen(packing, stdout=subprocess.PIPE) as tar:
        subprocess.run([*node.ssh, "cat >/tmp/18/server.tar"], stdin=tar.stdout, check=True)
    entrypoint = node.docker(f"image inspect {old}")[0]["Config"]["Entrypoint"]
    recipe = f"""
        FROM {old} AS old
        FROM scratch
        COPY --from=old / /
        ADD server.tar /
        ENV PG_MAJOR=18 PGDATA=/var/lib/postgresql/18/docker
        RUN chmod 755 /{prefix.parts[1]} && ln -sfn {prefix}/bin /usr/local/bin
        VOLUME /var/lib/postgresql
        STOPSIGNAL SIGINT
        ENTRYPOINT {json.dumps(entrypoint)}
        CMD ["postgres"]
    """
    subprocess.run([*node.ssh, "cat >/tmp/18/Dockerfile"], input=recipe.encode(), check=True)
    registry = cluster().service("ledger_web")["TaskTemplate"]["ContainerSpec"]["Image"]
    image = f"{registry.partition('/')[0]}/library/postgres:18"
    node.run(f"docker build -q --provenance=false -t {image} /tmp/18", 900)
    password = (servers.Shop().folder / "credentials/registry_password").read_bytes()
    client = "sudo docker --config /tmp/18/client"
    push = f"{client} login -u swarm --password-stdin {image.partition('/')[0]}"
    subprocess.run([*node.ssh, f"{push} && {client} push -q {image}"], input=password, check=True)
    node.run(f"rm -r /tmp/18 && docker image rm {image}")
    return image


def test_an_interrupted_major_upgrade_ends_with_all_rows_and_outlives_a_rollback(ledger):
    node, stack = node_of("ledger_db"), ("--stack", "ledger")
    old = "${REGISTRY:-docker.io}/library/postgres:17"
    # The label keeps the variable in use.
    ledger.edit("compose.yml", old, push_postgres_18(node) + "\n    labels: [mirror=$REGISTRY]")
    ledger.edit("compose.yml", "db:/var/lib/postgresql/data", "db:/var/lib/postgresql")
    ledger.commit("Upgrade PostgreSQL")
    command = ("deploy", "--upgrade-database", "db", *stack)
    assert "deploy --upgrade-database db" in ledger.run("deploy", *stack).errors

    with started(ledger.folder, *command) as process:
        scratch = "docker volume ls -q --filter name=ledger_db.restoring"
        until(lambda: time.sleep(1) or process.poll() or node.run(scratch), 300, "the copy")
        assert process.poll() is None
    run = ledger.succeed(*command, "--lock-wait", "120")

    note("servers", "upgrade", seconds=run.seconds)
    version = ("exec", *stack, "db", "--", "psql", "-U", "ledger", "-Atc", "SHOW server_version")
    assert ledger.succeed(*version).output.startswith("18.")
    assert node.run("cat /var/lib/docker/volumes/ledger_db.before.*/_data/PG_VERSION") == "17\n"
    ledger.store()
    ledger.succeed("rollback", *stack)
    assert ledger.succeed(*version).output.startswith("18.")
    ledger.assert_intact(seconds=60)


def test_a_webhook_hears_once_of_a_failed_backup_and_a_dead_site_and_of_their_ends(shop, ledger):
    node, address = node_of("ledger_web"), str(cluster().machines.host_address)
    token = uuid.uuid4().hex
    psql = ("exec", "--stack", "ledger", "db", "--", "psql", "-U", "ledger", "-c")
    hook = "/etc/swarm-backup/stacks/broken.json"
    entry = [{"name": "ledger_uploads", "service": "ledger_web", "before": ["false"]}]
    with receiver(address=address) as (url, posts):

        def events():
            bodies = [json.loads(body) for path, _headers, body in posts if path == f"/{token}"]
            return sorted((one["problem"], one["succeeded"]) for one in bodies if "problem" in one)

        receivers = [{"webhook": f"{url}/{token}"}, {"heartbeat": f"{url}/alive"}]
        shop.write(f"{growth.VARIABLES}/news.yml", json.dumps({"notifications": receivers}))
        assert token not in shop.succeed("apply", "--stack", "shop", "-vv").output
        problems = [f"backup/{node.name}", f"route/https://{ledger.domain}/"]
        ledger.succeed(*psql, "ALTER TABLE notes RENAME TO gone")
        node.run(f"echo '{json.dumps(entry)}' >{hook}")
        node.run("! systemctl start swarm-backup@backup", 300)
        until(lambda: time.sleep(5) or len(events()) >= 2, 330, "the bad news")
        ledger.succeed(*psql, "ALTER TABLE gone RENAME TO notes")
        node.run(f"rm {hook} && systemctl start swarm-backup@backup", 300)
        until(lambda: time.sleep(5) or len(events()) >= 4, 150, "the good news")

    assert events() == [(problem, ended) for problem in problems for ended in (False, True)]
    assert [path for path, _headers, _body in posts].count("/alive") >= 3
