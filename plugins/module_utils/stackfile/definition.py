# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define the keys of a stack's definition.yml."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from .dialect import COMPOSE, SWARM
from .mounts import normal
from .route_values import (
    WAITS,
    are_headers,
    is_host,
    is_login,
    is_network,
    is_path,
    is_port,
    is_route,
)

FILE = "definition.yml"
# The definition's former name. A stack file may have this name too, but contains `services`.
FORMER_FILE = "stack.yml"
# The one key of the file; an inventory's settings may use it as a variable.
VARIABLE = "stack_definition"


def _is_pattern(text: str) -> bool:
    try:
        re.compile(text)
    except re.error:
        return False
    return True


def _is_folder(path: str) -> bool:
    return path.startswith("/") and path.isprintable() and normal(path) != "/"


def _is_port_range(value: object) -> bool:
    ends = str(value).split("-", 1)
    if not all(end.isdecimal() for end in ends):
        return False
    return 0 < int(ends[0]) <= int(ends[-1]) <= 65535


@dataclass(frozen=True)
class Key:
    """The schema of one key's value.

    `kind` is text, value (any scalar), number, truth, list or dictionary. `each` describes a list's
    entries, or a dictionary's values under free names. `keys` describes
    fixed names. Without `each` and `keys`, any content is valid. `fits` tests a value, and `like`
    describes that test. `filled` rejects an empty list. `help` is a phrase without a full stop.
    `recheck` validates the entries again after templating. A value of the kind of `short` has that
    schema instead.
    """

    kind: str
    help: str = ""
    required: bool = False
    each: Key | None = None
    keys: Mapping[str, Key] = field(default_factory=dict)
    like: str = ""
    fits: Callable[[Any], bool] = bool
    filled: bool = False
    recheck: bool = False
    short: Key | None = None


TEXT = Key("text")
VALUE = Key("value")
TEXTS = Key("list", each=TEXT)
PATTERN = Key("text", like="a regular expression", fits=_is_pattern)

# These keys of a `before` or `schedule` entry run a command in a copy of an existing service.
IN_SERVICE = {
    "service": Key("text", "the service that the job copies"),
    "command": Key(
        "list",
        "the command; a text with a shell's syntax runs in `sh`",
        each=VALUE,
        like="a command",
        short=Key("text", like="a command", fits=lambda text: bool(text.strip())),
    ),
}

# The probe and the smoke test describe the expected response with these keys.
ANSWER = {
    "status": Key(
        "number",
        "the expected status code (default: 200)",
        like="a status of HTTP, 100 to 599",
        fits=lambda status: 100 <= status <= 599,
    ),
    "content_type": Key("text", "its content type, without parameters"),
    "contains": Key("text", "a text that its body contains"),
    "png": Key("truth", "whether its body is a complete PNG"),
    "header": Key(
        "dictionary", "regular expressions for whole values of its headers", each=PATTERN
    ),
}
ASKED = Key(
    "text",
    "its path and query",
    like="a path that begins with /",
    fits=lambda path: str(path).startswith("/"),
)

SCHEMA = Key(
    "dictionary",
    keys={
        "tag": Key(
            "text",
            "the tag of the first release, in quotes (default: 1.0). Later runs keep the "
            "deployed tag",
        ),
        "files": Key(
            "list",
            "the stack files, if there are several or their names are unusual; later files "
            "override earlier ones",
            each=TEXT,
        ),
        "dialect": Key(
            "text",
            "`compose` reads the stack file [as Docker Compose does](compose-dialect.md); "
            "`swarm` as `docker stack deploy` does. The default is `compose` if `files` lists "
            "`compose.server.yml`, else `swarm`",
            like=f"{COMPOSE} or {SWARM}",
            fits=lambda name: name in (COMPOSE, SWARM),
        ),
        "profiles": Key("list", "profiles whose services run too", each=TEXT),
        "tag_variable": Key(
            "text",
            "the variable that `-e tag=` sets (default: TAG, or RELEASE_TAG if `files` lists "
            "`compose.server.yml`)",
        ),
        "auto_tag": Key(
            "truth", "whether a release without a tag [makes one](builds.md#automatic-tags)"
        ),
        "auto_pull": Key(
            "truth",
            "whether a deploy without a tag takes [newer images](rollouts.md#newer-images) "
            "(default: false)",
        ),
        "print_url": Key(
            "truth",
            "whether `site.yml` ends with the routes' URLs, and checks their DNS records "
            "(default: with `dialect: compose`)",
        ),
        "strict_env": Key(
            "truth", "whether a name in the inventory's `NAME_env` that `.env` lacks is an error"
        ),
        "config_folders": Key(
            "list",
            "folders on the controller whose files are mounted as configs, one for each file",
            each=Key(
                "dictionary",
                keys={
                    "folder": Key(
                        "text",
                        "the folder, relative to the stack's; an empty text means none",
                        required=True,
                    ),
                    "endings": Key(
                        "list",
                        "the file extensions, such as `.yml` (default: all files)",
                        each=TEXT,
                    ),
                    "services": Key(
                        "list", "the services that get the files", required=True, each=TEXT
                    ),
                    "target": Key(
                        "text",
                        "the folder in their containers",
                        required=True,
                        like="a path that begins with /",
                        fits=lambda path: str(path).startswith("/"),
                    ),
                },
            ),
        ),
        "shared_networks": Key(
            "list",
            "encrypted overlay networks that are created before any listed stack is released, so "
            "that all of them can use these as `external`. The names are no templates",
            each=TEXT,
        ),
        "images": Key(
            "dictionary",
            "references of third-party images, each pinned to its digest",
            each=TEXT,
        ),
        "build": Key(
            "dictionary",
            "images that are built from sources; `-e tag=` gives them their tag",
            each=Key(
                "dictionary",
                keys={
                    "context": Key(
                        "text",
                        "the folder with the Dockerfile, beside the folder of the stacks",
                        required=True,
                    ),
                    "repository": Key("text", "the repository in the registry", required=True),
                },
            ),
        ),
        "build_args": Key("dictionary", "arguments of these builds", each=VALUE),
        "secrets": Key(
            "dictionary",
            "values of secrets, for example a `lookup('monsterstack.swarm.credential', …)` that "
            "makes one on the controller",
            each=TEXT,
        ),
        "renewable": Key(
            "list", "names of those secrets that `rotate_secrets.yml` may replace", each=TEXT
        ),
        "derived_secrets": Key(
            "dictionary",
            "secrets made from `secret.NAME` and, while a secret is being replaced, from "
            "`outgoing_secret.NAME`",
            each=TEXT,
        ),
        "pins": Key(
            "dictionary",
            "labels, each with the hosts to choose from: one node gets the label and keeps it",
            each=TEXTS,
        ),
        "volumes": Key(
            "dictionary",
            "volumes of the stack file that are not pinned to one node: [storage](storage.md)",
            each=Key(
                "dictionary",
                keys={
                    "shared": Key("truth", "whether the volume is on the shared storage"),
                    "cache": Key("truth", "whether a service may start with an empty one"),
                },
            ),
        ),
        "backup_all": Key(
            "truth",
            "whether `backup.yml` also saves the unlisted local volumes (default: with "
            "`dialect: compose`)",
        ),
        "backup": Key(
            "list",
            "volumes that `backup.yml` saves",
            recheck=True,
            each=Key(
                "dictionary",
                keys={
                    "name": Key("text", "the volume's name in the stack file", required=True),
                    "service": Key(
                        "text",
                        "the service that uses it; `STACK_SERVICE` and `STACK_VOLUME` also work",
                        required=True,
                    ),
                    "before": Key(
                        "list", "a command for its container before the copy", each=VALUE
                    ),
                    "after": Key(
                        "list",
                        "a command for its container after the copy, also after a failed one",
                        each=VALUE,
                    ),
                },
            ),
        ),
        "before": Key(
            "list",
            "commands, or services of the stack file, that run once per release before the others "
            "change, for example a database migration",
            recheck=True,
            each=Key(
                "dictionary",
                keys={
                    "name": Key("text", "the job's name, such as migrate", required=True),
                    **{name: replace(key, required=True) for name, key in IN_SERVICE.items()},
                },
                short=TEXT,
            ),
        ),
        "backup_before_jobs": Key(
            "truth", "whether a release backs up the stack's volumes before it runs its jobs"
        ),
        "schedule": Key(
            "dictionary",
            "commands, or services of the stack file, that run [at set times](jobs.md)",
            recheck=True,
            each=Key(
                "dictionary",
                keys={
                    "when": Key(
                        "text", "a cron expression or a systemd calendar event", required=True
                    ),
                    "timezone": Key("text", "its time zone, such as Europe/Paris (default: UTC)"),
                    "timeout": Key("value", "how long a run may take, such as 10m (default: 1h)"),
                    "previews": Key("truth", "whether further instances of the stack run it too"),
                    **IN_SERVICE,
                },
            ),
        ),
        "databases": Key(
            "dictionary",
            "the stack's databases in the stack `postgres`: [PostgreSQL](postgres.md)",
            recheck=True,
            each=Key(
                "dictionary",
                keys={
                    "services": Key(
                        "list",
                        "the services that get the database's secrets and variables",
                        required=True,
                        each=TEXT,
                    ),
                    "replaces": Key(
                        "text",
                        "the PostgreSQL service whose data a release moves in, if it still runs",
                    ),
                    "extensions": Key(
                        "list", "extensions to create before the stack's jobs run", each=TEXT
                    ),
                    "connections": Key(
                        "number",
                        "the most connections to this database (default: half of the server's, "
                        "shared among the stack's databases)",
                        like="a whole number above 0",
                        fits=lambda count: isinstance(count, int) and count > 0,
                    ),
                },
            ),
        ),
        "routes": Key(
            "list",
            "what the stack `edge` routes here: [HTTPS for your stacks](edge.md)",
            each=Key(
                "dictionary",
                keys={
                    "host": Key(
                        "text",
                        "the public host name; `*.example.com` matches one subdomain level",
                        required=True,
                        like="a name (bücher.example is xn--bcher-kva.example) or an address, "
                        "without a port and https://",
                        fits=is_route,
                    ),
                    "path": Key(
                        "text",
                        "the path prefix (default: /)",
                        like="a path that begins with / and has none of ? # %, spaces and commas",
                        fits=is_path,
                    ),
                    "service": Key("text", "the service of the stack file", required=True),
                    "port": Key(
                        "number",
                        "the port that it listens on in its container: 80 where the stack file "
                        "publishes `8080:80`",
                        required=True,
                        like="a port, 1 to 65535",
                        fits=is_port,
                    ),
                    "answer_within": Key(
                        "text",
                        "how long it may take until the response to a GET or HEAD begins; after "
                        f"that the request goes to another task. One of {', '.join(WAITS)}; "
                        "without it, and with other methods, a request waits for its task",
                        like=f"one of {', '.join(WAITS)}",
                        fits=WAITS.__contains__,
                    ),
                    "edge_only": Key(
                        "truth",
                        "whether the service stops publishing `port` on the nodes when the edge is "
                        "in the list of stacks (default: with `dialect: compose`)",
                    ),
                    "check": Key(
                        "truth",
                        "whether releases, status and the doctor [request the route]"
                        "(probe.md#route-checks) (default: true)",
                    ),
                    "expect": Key(
                        "number",
                        "an error or redirect status that is right for this route, such as 403",
                        like="an HTTP status, 300 to 599",
                        fits=lambda status: str(status).isdecimal() and 300 <= int(status) < 600,
                    ),
                    "sticky": Key("truth", "whether a client stays with one task"),
                    "strip_path": Key("truth", "whether the service gets the path without `path`"),
                    "redirect": Key(
                        "text",
                        "another name that clients are redirected to",
                        like="a name without https:// and without a path",
                        fits=is_host,
                    ),
                    "permanent": Key(
                        "truth",
                        "whether `redirect` is permanent: 301, and 308 for other methods than GET",
                    ),
                    "grpc": Key("truth", "whether the service speaks gRPC, or HTTP/2 without TLS"),
                    "headers": Key(
                        "dictionary",
                        'response headers to set, by name; the value "" removes a header',
                        like="headers with distinct names of letters, digits and dashes, other "
                        "than Connection, Content-Length, Trailer and Transfer-Encoding",
                        fits=are_headers,
                        each=Key("text", like="one line of text", fits=str.isprintable),
                    ),
                    "allow": Key(
                        "list",
                        "the only networks that clients may come from",
                        filled=True,
                        each=Key("text", like="a network as 192.0.2.0/24", fits=is_network),
                    ),
                    "users": Key(
                        "list",
                        "the users who may log in: lines of an htpasswd file",
                        filled=True,
                        each=Key("text", like="a line as `htpasswd -nbB` prints it", fits=is_login),
                    ),
                },
            ),
        ),
        "assets": Key(
            "dictionary",
            "by service, the image's folder whose files [outlast their release]"
            "(edge.md#open-pages)",
            recheck=True,
            each=Key("text", like="a folder such as /app/dist/assets", fits=_is_folder),
        ),
        "public_ports": Key(
            "dictionary",
            "by service, the ports of its containers that [may be published](stacks.md#ports)",
            recheck=True,
            each=Key(
                "list",
                each=Key("value", like="a port, or a range as 5000-5010", fits=_is_port_range),
            ),
        ),
        "private": Key(
            "truth",
            "whether a new site starts [private](coming-from-compose.md#open-the-site)",
        ),
        "private_allow": Key(
            "list",
            "the networks whose clients reach a private site without its link",
            recheck=True,
            each=Key("text", like="a network as 192.0.2.0/24", fits=is_network),
        ),
        "accepted_secrets": Key(
            "list", "the variables whose known or empty value is intended", each=TEXT
        ),
        "links": Key(
            "list",
            "web interfaces whose URL and login the summary prints: the service's first route, "
            "or without the edge a tunnel to its first port",
            each=Key(
                "dictionary",
                keys={
                    "name": Key("text", "the interface's display name", required=True),
                    "service": Key("text", "the service of the stack file", required=True),
                    "path": ASKED,
                    "user": Key("text", "the user name of the login"),
                    "secret": Key(
                        "text",
                        "the entry of `secrets` that is the password; the summary prints where it "
                        "is stored",
                    ),
                },
            ),
        ),
        "hooks": Key(
            "dictionary",
            "files of tasks in the stack's folder that run on the controller",
            keys={
                "before": Key(
                    "text", "the tasks before a release; if one fails, nothing is changed"
                ),
                "after": Key("text", "the tasks after a release, even a failed one"),
            },
        ),
        "probe": Key(
            "dictionary",
            "the endpoint that is requested continuously during a rollout",
            keys={"path": ASKED, **ANSWER},
        ),
        "smoke": Key(
            "list",
            "endpoints that every node must serve after a deployment",
            each=Key(
                "dictionary",
                keys={
                    "name": Key("text", "the endpoint's name in reports", required=True),
                    "path": replace(ASKED, required=True),
                    "form": Key(
                        "dictionary",
                        "fields of a form; with them the request is a POST",
                        each=VALUE,
                    ),
                    **ANSWER,
                },
            ),
        ),
        "lint": Key(
            "dictionary",
            "how the stack file is linted",
            keys={
                "strict": Key("truth", "whether warnings reject a release as errors do"),
                "errors": Key(
                    "list",
                    "rules whose warnings reject a release",
                    each=TEXT,
                ),
                "ignore": Key(
                    "dictionary",
                    "rules that this stack may break, each with the reason; [the lint](lint.md) "
                    "lists them",
                    each=TEXT,
                ),
            },
        ),
        "settings": Key(
            "dictionary",
            "values for the template, under names of its own. `port` is the port of the probe and "
            "the smoke test, `SERVICE.replicas` the number that `scale.yml` changes",
        ),
    },
)


def inventory_variable(stack: str, part: str) -> str:
    """Return the inventory variable for a stack's settings or env; dashes become `_`."""
    return f"{stack.replace('-', '_')}_{part}"


def is_stack_file(content: Any) -> bool:
    """Return whether a file's content is a stack file rather than a definition."""
    return isinstance(content, Mapping) and "services" in content
