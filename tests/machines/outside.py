"""Find out whether a service's task reaches an address outside its swarm."""

from urllib.parse import urlsplit


def reaches(server, service, repository):
    """Return whether the task can connect to the lab's S3 server, which has this repository."""
    url = urlsplit(repository.removeprefix("s3:"))
    program = (
        "import socket; client = socket.socket(); client.settimeout(10); "
        f'print(client.connect_ex(("{url.hostname}", {url.port})))'
    )
    container = f"$(docker ps -qf name={service}[.])"
    return int(server.run(f"docker exec {container} python3 -B -c '{program}'")) == 0
