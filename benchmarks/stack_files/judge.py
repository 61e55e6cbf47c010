"""Judge a rendered stack by Compose's reading of its repository, and by applications.yml.

Nothing here imports the collection: a rule that it lacks must not be missing from its judge too.
"""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from typing import Any

DOMAIN = "app.example.com"
_NEVER = "(?!)"  # no message excuses the defect
Service = Mapping[str, Any]


@dataclass(frozen=True)
class Needs:
    """One entry of applications.yml, which describes the fields."""

    name: str
    kind: str
    commit: str
    files: Sequence[str]
    route: Sequence[str]
    setup: str = ""
    option: str = ""
    env: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    absent: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    spare: Sequence[str] = ()
    unmet: Mapping[str, str] = field(default_factory=dict)


@dataclass
class Attempt:
    """The services as Compose reads them and as the lint renders them, and what the user saw."""

    theirs: Mapping[str, Service]
    ours: Mapping[str, Service] = field(default_factory=dict)
    files: Sequence[str] = ()
    output: str = ""
    is_rejected: bool = False
    has_edited: bool = False


@dataclass(frozen=True)
class Defect:
    """What is wrong, and a regular expression that a message about it matches."""

    text: str
    pattern: str

    def message(self, attempt: Attempt) -> str:
        lines = attempt.output.splitlines()
        return next((line for line in reversed(lines) if re.search(self.pattern, line)), "")


class Verdict(Enum):
    WORKS = "works"
    OPTION = "works with one option"
    TOLD = "needs an edit, and a message names it"
    SILENT = "wrong without a message"

    @classmethod
    def of(cls, found: Sequence[Defect], attempt: Attempt) -> Verdict:
        """A rejection excuses no other defect of a stack that could be rendered."""
        if not all(defect.message(attempt) for defect in found):
            return cls.SILENT
        return cls.TOLD if found or attempt.is_rejected else cls.WORKS


def _word(text: object) -> str:
    return rf"(?<![\w-]){re.escape(str(text))}(?![\w-])"


def defects(needs: Needs, attempt: Attempt) -> Iterator[Defect]:
    """Yield what would be wrong on the server."""
    if attempt.has_edited:
        yield Defect("init has changed the user's files", _NEVER)
    if not attempt.ours:
        is_explained = attempt.is_rejected and "Traceback" not in attempt.output
        yield Defect("nothing can be deployed", r"\S" if is_explained else _NEVER)
        return
    if list(attempt.files) != list(needs.files):
        unread = "|".join(_word(name) for name in needs.files if name not in attempt.files)
        yield Defect(f"it runs {', '.join(attempt.files)}", unread or _NEVER)
        return
    yield from (Defect(text, pattern) for text, pattern in needs.unmet.items())
    targets = [target for name, body in attempt.ours.items() for target in _routed(name, body)]
    if not targets or not set(targets) <= set(needs.route):
        yield Defect(f"the route leads to {', '.join(targets) or 'nothing'}", _word(needs.route[0]))
    for name, theirs in attempt.theirs.items():
        ours = attempt.ours.get(name)
        if ours and ours.get("deploy", {}).get("replicas") != 0:
            yield from _of_service(needs, name, theirs, ours, attempt)
        elif name not in needs.spare:
            yield Defect(f"{name} does not run", rf"{_word(name)}.*left out|leaves? out {name}")


def _routed(name: str, body: Service) -> set[str]:
    """Return a service's targets for DOMAIN, from the labels that Traefik reads."""
    labels = body.get("deploy", {}).get("labels", {})
    if not any(key.endswith(".rule") and DOMAIN in str(rule) for key, rule in labels.items()):
        return set()
    return {f"{name}:{port}" for key, port in labels.items() if key.endswith(".server.port")}


def _of_service(
    needs: Needs, name: str, theirs: Service, ours: Service, attempt: Attempt
) -> Iterator[Defect]:
    wanted, environment = needs.env.get(name, {}), ours.get("environment") or {}
    for variable, pattern in wanted.items():
        if not re.fullmatch(pattern, value := str(environment.get(variable) or "")):
            yield Defect(f"{name} has {variable}={value}", _word(variable))
    for pattern, message in needs.absent.get(name, {}).items():
        if found := re.search(pattern, json.dumps(ours)):
            yield Defect(f"{name} has {found[0]}", message)
    # None of the projects has a protocol of its own, so each port is a way around HTTPS.
    for port in ours.get("ports") or ():
        numbers = re.findall(r"\d+", str(port))
        yield Defect(f"{name} publishes {port}", "|".join(map(_word, numbers)))
    for key in _changed(theirs, ours):
        if key not in wanted and not re.search(_word(key), attempt.output):
            yield Defect(f"{name} differs from Compose in {key}", _word(key))


def _changed(theirs: Service, ours: Service) -> Iterator[str]:
    """Yield the variables, keys and mount targets that differ from Compose's."""
    before, after = theirs.get("environment") or {}, ours.get("environment") or {}
    for variable in {**before, **after}:
        if str(before.get(variable) or "").replace("$$", "$") != str(after.get(variable) or ""):
            yield variable
    for key in ("command", "entrypoint", "user", *(() if theirs.get("build") else ("image",))):
        # An empty entrypoint is one empty word in Swarm.
        own = None if ours.get(key) == [""] else ours.get(key)
        if json.dumps(theirs.get(key) or None).replace("$$", "$") != json.dumps(own or None):
            yield key
    mounted = [*ours.get("volumes", ()), *ours.get("configs", ())]
    targets = {mount["target"].rstrip("/") for mount in mounted if "target" in mount}
    for mount in theirs.get("volumes", ()):
        if (target := mount["target"].rstrip("/")) not in targets:
            yield target
