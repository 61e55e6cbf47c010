"""An image of PostgreSQL 18 in a cluster's own registry, for major upgrades."""

import json
import subprocess

from tests.conda import installed
from tests.machines.growth import mirror


def push_postgres_18(project, node):
    """Put conda-forge's server into the lab's image, with the official image's layout."""
    old, prefix = f"{mirror()}/library/postgres:17", installed("postgresql=18").parent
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
    (web,) = node.docker(f"service inspect {project.stack}_web")
    registry = web["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"]
    image = f"{registry.partition('/')[0]}/library/postgres:18"
    node.run(f"docker build -q --provenance=false -t {image} /tmp/18", 900)
    password = (project.folder / "credentials/registry_password").read_bytes()
    client = "sudo docker --config /tmp/18/client"
    push = f"{client} login -u swarm --password-stdin {image.partition('/')[0]}"
    subprocess.run([*node.ssh, f"{push} && {client} push -q {image}"], input=password, check=True)
    node.run(f"rm -r /tmp/18 && docker image rm {image}")
    return image
