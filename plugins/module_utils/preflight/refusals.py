# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reject a playbook's invalid extra variables before any host is contacted."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..backup import parts
from ..backup.timers import SFTP
from ..model import times
from ..model.text import did_you_mean
from ..postgres.checks import check_operation
from ..stackfile.compose_values import ComposeError, seconds
from ..stackfile.conversion import TEMPLATE
from ..stackfile.definition import FILE
from ..stackfile.definition_data import Definition
from ..stackfile.route_values import is_network

WORKS = ("reboot", "patch", "restart", "upgrade", "engine", "nothing")
REPLICAS = re.compile("[1-9][0-9]{0,3}")


@dataclass(frozen=True)
class Stack:
    """The stack that a run works on.

    `definition` comes from the files in `folder`, and `settings` are the inventory's overrides.
    `tagged` are the services whose images get `-e tag` through a variable. All are empty if the
    playbook's rule needs only the name. `faulty` means that the stack file has an error, which
    preflight reports.
    """

    name: str
    folder: str = ""
    definition: Definition = field(default_factory=Definition)
    settings: Mapping[str, Any] = field(default_factory=dict)
    tagged: Sequence[str] = ()
    faulty: bool = False

    @property
    def scalable(self) -> list[str]:
        """The services whose settings have a number of replicas, without the scheduled ones."""
        settings = [*self.definition.settings.items(), *self.settings.items()]
        names = [name for name, own in settings if isinstance(own, Mapping) and "replicas" in own]
        return [name for name in dict.fromkeys(names) if name not in self.definition.schedule]


@dataclass(frozen=True)
class Asked:
    """A run's extra variables, and the inventory that they refer to.

    `typed` are the extra variables, `unknown` the names among them that nothing reads. `nodes` are
    the managers and workers, `groups` the names of all groups, `playbooks` the files of the
    collection's playbooks.
    """

    typed: Mapping[str, Any]
    stack: Stack
    nodes: Sequence[str] = ()
    groups: Collection[str] = ()
    unknown: Sequence[str] = ()
    playbooks: Collection[str] = ()
    instances: Mapping[str, str] = field(default_factory=dict)  # their stacks, by their names
    outside: bool | None = None  # that key of the stack's entry

    @property
    def named(self) -> list[str]:
        """The nodes of `-e node=w1,w2`."""
        return _split(self.typed.get("node"))

    @property
    def dead(self) -> bool:
        return str(self.typed.get("dead")).lower() in ("true", "yes", "on", "1")


def refusals(operation: str, asked: Asked) -> list[str]:
    """Return the reasons why a playbook (its name without .yml) rejects the request."""
    rule = RULES.get(operation)
    errors = _services(asked) if tags_services(asked.typed) else []
    return errors or (rule(asked) if rule else []) or _check_node_names(asked)


def _check_node_names(asked: Asked) -> list[str]:
    """Reject a group in `-e node=`, and `-e dead` without a node. Dead nodes are skipped by name,
    so a group's name would skip all of its hosts."""
    groups = [name for name in asked.named if name in asked.groups and name not in asked.nodes]
    there = f"The inventory has {_listed(asked.nodes)}."
    if groups:
        text = f"node={asked.typed['node']}: {_listed(groups)} is a group of the inventory. "
        return [f"{text}Name single nodes: -e node=NAME or -e node=NAME,NAME. {there}"]
    if asked.dead and not asked.named:
        text = "dead marks the machines named with -e node= as permanently lost, and none "
        return [f"{text}is named. Name them, or remove -e dead. {there}"]
    return []


def _add(asked: Asked) -> list[str]:
    if "dir" in asked.typed:
        return []
    return ["Name the application and its host: -e dir=blog -e new_domain=blog.example.com"]


def _add_backups(asked: Asked) -> list[str]:
    """The messages do not quote the repository, because it may have a password in it."""
    text = str(asked.typed.get("repository", ""))
    if re.search(r"^s3:.*@|//[^/]*:[^/]*@", text):
        return [
            "repository: remove the login. The command prompts for an S3 login, and SFTP needs "
            "-e sftp_key=FILE."
        ]
    is_s3 = re.fullmatch(r"s3:(https?://|//)?[^/]+/[^/].*", text)
    if not (is_s3 or SFTP.fullmatch(text) or re.fullmatch("/+[^/].*", text)):
        return [
            "Name the repository as s3:https://HOST/BUCKET, sftp:USER@HOST:/PATH or a full path: "
            "ansible-playbook playbooks/add_backups.yml -e repository=REPOSITORY"
        ]
    if "sftp_key" in asked.typed and not text.startswith("sftp:"):
        return ["sftp_key: only an SFTP repository needs a key. Take it out."]
    return []


def _adopt(asked: Asked) -> list[str]:
    template = Path(asked.stack.folder) / TEMPLATE
    if not template.is_file():
        return []
    text = f"{template} is a template, and only a plain stack file is compared with what runs. Put "
    text += (
        "the docker-stack.yml of the stack that you mean into a folder of the stack's name, and "
    )
    return [f"{text}name it: -e stack=NAME."]


def _help(asked: Asked) -> list[str]:
    name = asked.typed.get("playbook")
    if name is None or {str(name), f"{name}.yml"} & set(asked.playbooks):
        return []
    return [f"playbook={name}: there is no such playbook. Use {_listed(asked.playbooks)}."]


def _exec(asked: Asked) -> list[str]:
    if {"service", "cmd"} <= set(asked.typed):
        return []
    return ["Name the command and the service: -e service=frontend -e cmd='ls -l /tmp'"]


def _init(asked: Asked) -> list[str]:
    return [] if "dir" in asked.typed else ["Name the project's directory: -e dir=shop"]


def _logs(asked: Asked) -> list[str]:
    try:
        seconds(asked.typed.get("since", "1s"), "since")
    except ComposeError as problem:
        return [str(problem)]
    return []


def _maintenance(asked: Asked) -> list[str]:
    work = str(asked.typed.get("do", ""))
    is_file = bool(re.search("[.]ya?ml$", work))
    errors: list[str] = []
    if work not in WORKS and not is_file:
        text = f"do={work}: there is no such action. " if work else ""
        text += "Name the action for each node: -e do=reboot, -e do=restart (the engine), "
        text += "-e do=upgrade (the engine's packages), -e do=patch (all other packages), "
        text += "-e do=engine (settings of daemon.json from the inventory), "
        errors.append(f"{text}-e do=nothing, or a file of tasks, -e do=my-tasks.yml.")
    path = Path.cwd().resolve() / Path(work).expanduser()
    if is_file and not path.is_file():
        errors.append(f"do={work}: there is no file {path}.")
    if missing := [name for name in asked.named if name not in asked.nodes]:
        text = f"node={asked.typed['node']}: the inventory has no {_listed(missing)}. "
        errors.append(f"{text}It has {_listed(asked.nodes)}.")
    return errors


def _maintenance_page(asked: Asked) -> list[str]:
    if "state" in asked.typed:
        return [
            f"allow: {entry} is neither an address nor a network. Write, for example, 192.0.2.0/24."
            for entry in _split(asked.typed.get("allow"))
            if not is_network(entry)
        ]
    return ["Turn the maintenance page on or off: -e state=on or -e state=off."]


def _node_remove(asked: Asked) -> list[str]:
    if len(asked.named) == 1 or (asked.named and asked.dead):
        return _volume_restore(asked)
    text = (
        "Name the one node to remove: -e node=NAME. Only permanently lost machines can be removed "
    )
    return [f"{text}several at once: -e dead=true. The inventory has {_listed(asked.nodes)}."]


def _node_replace(asked: Asked) -> list[str]:
    if asked.named and set(asked.named) <= set(asked.nodes):
        return _volume_restore(asked)
    text = "Name the reinstalled machine: -e node=NAME."
    return [f"{text} The inventory has {_listed(asked.nodes)}."]


def _postgres(asked: Asked) -> list[str]:
    if "node" in asked.typed and asked.typed["node"] not in asked.nodes:
        return [f"node={asked.typed['node']}: name one of {_listed(asked.nodes)}."]
    return check_operation(asked.typed)


def _probe(asked: Asked) -> list[str]:
    if asked.stack.definition.probe is not None:
        return []
    file = f"{asked.stack.folder}/{FILE}"
    return [f"{file} defines no `probe`: add {{path: /, contains: …}}."]


def _rolling_update(asked: Asked) -> list[str]:
    errors: list[str] = []
    if source := asked.typed.get("images_from"):
        if others := [name for name in ("tag", "services", "pull") if name in asked.typed]:
            return [f"images_from takes every image that {source} runs. Remove -e {others[0]}."]
        if source == asked.stack.name:
            return [f"images_from={source}: name another stack than the one to release."]
    # Without a tag, the current tags' newest images are released; a typo must not cause that.
    if "tag" not in asked.typed and asked.unknown:
        text = f"Name the release with -e tag: {_listed(asked.unknown)} is a variable of no"
        versions = [str(asked.typed.get(name)) for name in asked.unknown]
        meant = [f" Did you mean tag={one}?" for one in versions if re.match(r"v?\d", one)]
        errors.append(f"{text} playbook here.{(meant or [''])[0]}")
    return errors if "tag" in asked.typed else errors + _services(asked)


def tags_services(typed: Mapping[str, Any]) -> bool:
    """Return whether `-e tag` is limited to `-e services`, which every playbook validates."""
    return "tag" in typed and "services" in typed


def reads_stack(operation: str, typed: Mapping[str, Any]) -> bool:
    """Return whether a rule about this command line needs the stack's files."""
    limits_release = operation == "rolling_update" and "services" in typed
    return operation in ("adopt", "probe", "scale") or limits_release or tags_services(typed)


def _services(asked: Asked) -> list[str]:
    errors: list[str] = []
    definition = asked.stack.definition
    more = asked.stack.tagged if "tag" in asked.typed else definition.images
    images = list(dict.fromkeys([*definition.build, *more]))
    services = _split(asked.typed.get("services"))
    others = [name for name in services if name not in images]
    # A built image can keep its tag; a variable has one value for the whole file.
    named = {*services, *definition.build}
    if services and not others and (too := [n for n in asked.stack.tagged if n not in named]):
        errors.append(
            f"services={','.join(services)}: {_listed(too)} would get the tag too, by the variable "
            "of the stack file. Leave services out, or give each image a variable of its own."
        )
    if others and not asked.stack.faulty:
        what = "a tag can be given to" if "tag" in asked.typed else "there are images of"
        text = f"services={','.join(services)}: {what} {_listed(images) or 'no service'}"
        errors.append(f"{text}, not {'to' if 'tag' in asked.typed else 'of'} {_listed(others)}.")
    return errors


def typed_replicas(typed: Mapping[str, Any]) -> dict[str, Any]:
    """Return the extra variables, with `web=3` added for `service=web replicas=3`."""
    if {"service", "replicas"} <= set(typed):
        return {**typed, str(typed["service"]): typed["replicas"]}
    return dict(typed)


def _scale(asked: Asked) -> list[str]:
    if ("service" in asked.typed) != ("replicas" in asked.typed):
        return ["service and replicas belong together: -e service=web -e replicas=3"]
    scalable = asked.stack.scalable
    typed = typed_replicas(asked.typed)
    numbers = {name: typed[name] for name in scalable if name in typed}
    if numbers:
        return [
            f"{name}={number} is not a number of replicas from 1 to 9999."
            for name, number in numbers.items()
            if not REPLICAS.fullmatch(str(number))
        ]
    example = f"ansible-playbook playbooks/scale.yml -e {[*scalable, 'SERVICE'][0]}=NUMBER"
    text = (
        f"Name a service and its number of replicas: {example}. The stack {asked.stack.name} can "
    )
    text += f"scale {_listed(scalable) or 'nothing'}"
    others = [*asked.unknown, *_split(asked.typed.get("service"))]
    return [text + (f", not {_listed(others)}." if others else ".")]


def _teardown(asked: Asked) -> list[str]:
    name = asked.stack.name
    if asked.typed.get("confirm") == name:
        return []
    return [f"This removes the stack {name}. To confirm, add -e confirm={name}"]


def _move_database(asked: Asked) -> list[str]:
    is_named = "from_service" in asked.typed
    return [] if is_named else ["Name the PostgreSQL service: -e from_service=db."]


def _volume_keep(asked: Asked) -> list[str]:
    return [
        f"{word}: write the whole path in the container, such as /app/media."
        for word in ("path", "to_folder")
        if not str(asked.typed.get(word, "/")).startswith("/")
    ]


def _volume_move(asked: Asked) -> list[str]:
    to = str(asked.typed.get("to"))
    if {"volume", "to"} - set(asked.typed):
        return ["Name the volume and where it goes: -e volume=data -e to=NODE, or -e to=shared."]
    if to not in (*asked.nodes, "shared"):
        return [f"to={to}: there is no such node. Use one of {_listed(asked.nodes)}, or shared."]
    return []


def _volume_import(asked: Asked) -> list[str]:
    typed = asked.typed
    if "volume" not in typed or ("from_path" in typed) == ("from_volume" in typed):
        return ["Name the volume, and one source: -e from_path=FOLDER or -e from_volume=NAME."]
    for word in ("node", "to"):
        if word in typed and typed[word] not in asked.nodes:
            return [f"{word}={typed[word]}: name one of {_listed(asked.nodes)}."]
    if "to" in typed and {"node", "from_volume"} & set(typed):
        return ["to: a source on a node is imported on that node. Move the volume afterwards."]
    if "/" in str(typed.get("from_volume", "")):
        return ["from_volume takes a name. For a folder, use -e from_path=FOLDER."]
    if "node" in typed and not str(typed.get("from_path", "/")).startswith("/"):
        return [f"from_path={typed['from_path']}: a path on a node must be absolute."]
    return []


def _jobs(asked: Asked) -> list[str]:
    operation, known = asked.typed.get("do", "list"), ("list", "logs", "run")
    if operation not in known:
        remedy = did_you_mean(operation, known) or "Use list, logs or run."
        return [f"There is no operation {operation!r}. {remedy}"]
    return []


def _volume_backup(asked: Asked) -> list[str]:
    job = asked.typed.get("do", "backup")
    if job in ("backup", "list", "drill", "prune"):
        return []
    return [f"do={job}: there is no such job. Use backup, list, drill or prune."]


def _recover(asked: Asked) -> list[str]:
    if times.is_time(text := str(asked.typed.get("snapshot", "latest"))):
        return []
    return [f"snapshot={text}: pass a time in UTC, such as {times.EXAMPLES}."]


def _volume_restore(asked: Asked) -> list[str]:
    for word in ("snapshot", "from_cluster", "before_release"):
        if word in asked.typed and "archive" in asked.typed:
            return [f"{word} and archive are two sources: pass one of them."]
    if "snapshot" in asked.typed and "before_release" in asked.typed:
        return ["snapshot and before_release are two sources: pass one of them."]
    try:
        parts.check_snapshot(str(asked.typed.get("snapshot", "")))
    except parts.PartError as problem:
        return [str(problem)]
    return []


def _volume_restore_file(asked: Asked) -> list[str]:
    if not str(asked.typed.get("path", "")).startswith("/"):
        return ["Name the file by its whole path in the container: -e path=/app/media/logo.png"]
    return _volume_restore(asked)


def _into_instance(asked: Asked) -> list[str]:
    """Production's data goes only into a further instance of its stack."""
    name = asked.stack.name
    if name in asked.instances and asked.outside is None:
        return [
            f"The entry of {name} in `stacks` does not say whether its services may reach outside "
            "addresses. With production's data, they could send mail and call webhooks. To allow "
            "that, write `outside: true` there. Otherwise write `outside: false`, and run: "
            f"ansible-playbook rolling_update.yml -e stack={name}"
        ]
    if name in asked.instances:
        return _recover(asked)
    own = [f"-e stack={one}" for one, origin in asked.instances.items() if origin == name]
    remedy = "Add one: ansible-playbook playbooks/add_staging.yml -e new_domain=HOST"
    remedy = f"Name the stack that gets its data: {' or '.join(own)}" if own else remedy
    return [f"{name} is no staging instance, so its data is never replaced this way. {remedy}"]


def _upgrade_database(asked: Asked) -> list[str]:
    if asked.stack.name == "postgres" and asked.typed.get("service") != "member":
        return ["In the stack postgres, the databases' service is member: -e service=member."]
    return [] if "service" in asked.typed else ["Name the PostgreSQL service: -e service=db."]


def _split(value: Any) -> list[str]:
    """Split a comma-separated value, such as `w1, w2`."""
    return [one.strip() for one in str(value or "").split(",") if one.strip()]


def _listed(names: Iterable[str]) -> str:
    return ", ".join(names)


# The validation of each playbook's extra variables, which runs before any host is contacted.
RULES: Mapping[str, Callable[[Asked], list[str]]] = {
    "add": _add,
    "add_backups": _add_backups,
    "adopt": _adopt,
    "exec": _exec,
    "help": _help,
    "init": _init,
    "jobs": _jobs,
    "logs": _logs,
    "maintenance": _maintenance,
    "maintenance_page": _maintenance_page,
    "node_remove": _node_remove,
    "node_replace": _node_replace,
    "postgres": _postgres,
    "probe": _probe,
    "recover": _recover,
    "rolling_update": _rolling_update,
    "scale": _scale,
    "teardown": _teardown,
    "volume_import": _volume_import,
    "move_database": _move_database,
    "volume_keep": _volume_keep,
    "volume_move": _volume_move,
    "volume_backup": _volume_backup,
    "volume_restore": _volume_restore,
    "volume_restore_file": _volume_restore_file,
    "volume_load": _into_instance,
    "rehearse": _into_instance,
    "upgrade_database": _upgrade_database,
}
