"""A node whose containers are real database servers on loopback.

A mount replaces its path in commands and variables. The servers are created as the entrypoints of
the official images create them, and refuse the same.
"""

import os
import signal
import subprocess
import tempfile
import time
from functools import cache
from pathlib import Path

import pymongo

from tests.conda import PROJECT, installed
from tests.machines.s3 import free_ports
from tests.volume_backup.node import Node

# The servers do not run as root.
UNPRIVILEGED = ["unshare", "--map-user=65534"] if os.getuid() == 0 else []
CONDA = {
    "mongod": "mongodb=8.0 mongo-tools",
    "sqlite": "sqlite=3.53",
    "postgres": "postgresql=17",
    "postgres:11": "postgresql=11",
    "postgres:14": "postgresql=14",
    "postgres:18": "postgresql=18",
    "mysqld": "mysql-server=9 mysql-client=9",
    "mysqld:8.4": "mysql-server=8.4 mysql-client=8.4",
}
TARGETS = {
    "postgres": "/var/lib/postgresql",
    "mongod": "/data/db",
    "mariadbd": "/var/lib/mysql",
    "mysqld": "/var/lib/mysql",
}
REFUSALS = (PROJECT / "lab/entrypoints/refusals.sh").read_text()
POSTGRES = """
check_postgres
[ -s "$PGDATA/PG_VERSION" ] || initdb --no-sync -U "$POSTGRES_USER" $POSTGRES_INITDB_ARGS \
  --pwfile=<(echo "$POSTGRES_PASSWORD")
exec "$@" -k "$PGHOST"
"""
MYSQL = """
if [ "$1" = mysqld ]; then check_mysql /var/lib/mysql; else check_mariadb /var/lib/mysql; fi
options=(--no-defaults --datadir=/var/lib/mysql --bind-address=127.0.0.1 --skip-name-resolve)
if [ ! -d /var/lib/mysql/mysql ]; then
  if [ "$1" = mysqld ]; then "$1" "${options[@]}" "${@:2}" --initialize-insecure
  else mariadb-install-db "${options[@]}" "${@:2}" --skip-test-db \
    --auth-root-authentication-method=normal; fi
  { echo "ALTER USER root@localhost IDENTIFIED BY '$MYSQL_ROOT_PASSWORD';"
    [ -z "$MYSQL_USER" ] || echo "CREATE USER $MYSQL_USER IDENTIFIED BY '$MYSQL_PASSWORD';"
  } >first.sql
  options+=(--init-file="$PWD/first.sql")
fi
exec "$1" "${options[@]}" --loose-mysqlx=OFF "${@:2}"
"""
MONGODB = """
check_mongodb
[[ "$*" == *--dbpath* ]] || set -- "$@" --dbpath=/data/db
exec "$@" --port="$PGPORT" --nounixsocket
"""
SCRIPTS = {"postgres": POSTGRES, "mongod": MONGODB, "sleep": 'exec "$@"'}


@cache
def programs(image):
    """Return the folder with a server's programs."""
    return installed(CONDA[image]) if image in CONDA else Path("/usr/sbin")


class Container:
    def __init__(self, parent, image, command, variables, mounts):
        self.program, self.mounts = command[0], mounts
        self.home = Path(tempfile.mkdtemp(dir=parent))
        port, socket = str(free_ports(1)[0]), self.home / "socket"
        (self.home / ".my.cnf").write_text(f"[client]\nsocket={socket}\n")
        if self.program == "mysqld":  # these hide the host's MariaDB
            for name, own in (("mariadb", "mysql"), ("mariadb-dump", "mysqldump")):
                (self.home / name).symlink_to(programs(image) / own)
        if self.program == "mongod":  # each container would have the usual port to itself
            for name in ("mongodump", "mongoexport", "mongorestore"):
                (self.home / name).write_text(
                    f'#!/bin/sh\nexec {programs(image)}/{name} --port={port} "$@"'
                )
                (self.home / name).chmod(0o755)
        self.variables = {
            "PATH": f"{self.home}:{programs(image)}:/usr/bin",
            **dict.fromkeys(("HOME", "PGHOST"), str(self.home)),
            **dict.fromkeys(("PGPORT", "MYSQL_TCP_PORT"), port),
            "MYSQL_UNIX_PORT": str(socket),
            "PG_MAJOR": CONDA.get(image, "").partition("postgresql=")[2],
            **{name: self.mapped(text) for name, text in variables.items()},
        }
        (self.home / "mounts").write_text("".join(f"- - - - {one}\n" for one in mounts.values()))
        script = REFUSALS.replace("/proc/self/mountinfo", "mounts")
        script += SCRIPTS.get(self.program, MYSQL)
        with (self.home / "log").open("w") as log:
            self.process = subprocess.Popen(
                [*UNPRIVILEGED, *map(self.mapped, ["bash", "-ec", script, "-", *command])],
                env=self.variables,
                cwd=self.home,
                stdout=log,
                stderr=log,
            )

    def mapped(self, text):
        for target, source in self.mounts.items():
            text = text.replace(target, str(source))
        return text

    def run(self, command, variables):
        command, variables = list(map(self.mapped, command)), self.variables | variables
        return subprocess.run(command, env=variables, capture_output=True, check=False)

    def sql(self, text, user, password):
        """Return the words of the result, once the server is up."""
        client = ["mariadb", "-N", "--default-character-set=utf8mb4", "-u", user]
        if self.program == "postgres":
            client = ["psql", "-Atq", "-v", "ON_ERROR_STOP=1", "-U", user, "postgres"]
        login = dict.fromkeys(("PGPASSWORD", "MYSQL_PWD"), password)
        for _try in range(1500):
            done = self.run(["sh", "-c", 'printf %s "$0" | "$@"', text, *client], login)
            if not any(one in done.stderr for one in (b"2002", b"Is the server", b"system is")):
                break
            assert self.process.poll() is None, (self.home / "log").read_text()
            time.sleep(0.2)
        assert done.returncode == 0, done.stderr
        return done.stdout.decode().split()

    def mongo(self, user=None, password=None, source="admin"):
        login = {"username": user, "password": password, "authSource": source} if user else {}
        port = int(self.variables["PGPORT"])
        return pymongo.MongoClient(
            "127.0.0.1", port, directConnection=True, serverSelectionTimeoutMS=120_000, **login
        )

    def stop(self):
        self.process.send_signal(signal.SIGINT if self.program == "postgres" else signal.SIGTERM)
        self.process.wait(300)


def pairs(entries):
    return dict(entry.split("=", 1) for entry in entries)


def frame(number, data):
    """Return the data in frames of at most 32 KiB, as Docker sends it."""
    pieces = (data[at : at + 2**15] for at in range(0, len(data) or 1, 2**15))
    return b"".join(bytes([number, 0, 0, 0]) + len(one).to_bytes(4, "big") + one for one in pieces)


class DatabaseNode(Node):
    """It runs the service shop_db on the volume shop_db. `damage` changes a dump's output."""

    def __init__(self, image: str, *options: str, **variables: str) -> None:
        super().__init__(hook_timeout=600)
        program, self.image, self.options, self.loaders = image.split(":")[0], image, options, []
        self.program, self.variables, self.target = program, variables, TARGETS[program]
        self.running, self.damage = {}, lambda output: output
        self.is_public = self.has_image = True
        self.data = self.volume("shop_db")
        self.container("shop_db", Destination=self.target, RW=True, Source=str(self.data))
        self.listed = self.containers[0]
        self.install()
        self.database = self.serve("shop_db", self.data)

    def __exit__(self, *error):
        for one in self.running.values():
            one.stop()
        super().__exit__(*error)

    def serve(self, name, data):
        self.running[name] = Container(
            self.root,
            self.image,
            [self.program, *self.options],
            self.variables,
            {self.target: data},
        )
        return self.running[name]

    def restored(self):
        """Return a server on the data of the newest snapshot."""
        root = self.run("fetch", self.snapshots()[-1]["id"], tempfile.mkdtemp(dir=self.root))
        return self.serve("restored", Path(root.strip()))

    def inspect(self, name):
        code, listed = self.running[name].process.poll(), self.listed
        variables = [f"{key}={text}" for key, text in self.variables.items()]
        config = {
            "Cmd": [self.program, *self.options],
            "Env": variables,
            "Image": "db",
            "Labels": listed["Labels"],
        }
        state = {"Running": code is None, "ExitCode": code or 0}
        return {**listed, "Image": "sha256:1", "Config": config, "State": state}

    def respond(self, method, path, body):
        match method, path.partition("?")[0].split("/")[1:]:
            case "GET", ["distribution", _name, "json"]:
                return {"Descriptor": {}} if self.is_public else None
            case "GET", ["images", _name, "json"] if self.has_image:
                return {"Config": {"Cmd": [self.program], "Entrypoint": ["docker-entrypoint.sh"]}}
            case "GET", ["containers", name, "json"]:
                return self.inspect(name) if name in self.running else None
            case "GET", ["containers", name, "logs"]:
                return frame(2, (self.running[name].home / "log").read_bytes())
            case "POST", ["containers", "create"]:
                mounts = dict(one.split(":")[1::-1] for one in body["HostConfig"]["Binds"])
                image = body["Image"] if body["Image"] in CONDA else self.image
                command = [*(body["Entrypoint"] or ()), *(body["Cmd"] or [self.program])]
                made = Container(self.root, image, command, pairs(body["Env"]), mounts)
                self.loaders.append(body)
                self.running[path.partition("=")[2]] = made
            case "POST", ["containers", name, "stop"]:
                self.running[name].stop()
            case "DELETE", ["containers", name] if name in self.running:
                self.running.pop(name).stop()
            case "POST", ["containers", name, "exec"]:
                self.commands.append({**body, "container": name})
                return {"Id": len(self.commands) - 1}
            case "POST", ["exec", number, "start"]:
                one = self.commands[int(number)]
                done = self.running[one["container"]].run(one["Cmd"], pairs(one.get("Env", ())))
                one["ExitCode"] = done.returncode
                output = self.damage(done.stdout) if "dump" in str(one["Cmd"]) else done.stdout
                return frame(1, output[:99]) + frame(2, done.stderr) + frame(1, output[99:])
            case _:
                return super().respond(method, path, body)
        return b""
