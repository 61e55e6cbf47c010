# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Versions of Docker Engine that break a Swarm, and the choice of one that does not."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass

Version = tuple[int, int, int]
# The newest series that the suites have run on.
NEWEST_TESTED = (29, 8)


@dataclass(frozen=True)
class KnownBug:
    """A bug in the versions from `first` to `last`, both included.

    `blocks`: a node must not join with it or be upgraded to it. `encrypted`: it harms encrypted
    overlay networks alone.
    """

    first: Version
    last: Version
    problem: str
    source: str
    blocks: bool = True
    encrypted: bool = False


_NO_ESP = "encrypted overlay networks carry no traffic to nodes with other versions"
KNOWN_BUGS = (
    KnownBug((25, 0, 13), (25, 0, 14), _NO_ESP, "moby/moby#51798", encrypted=True),
    KnownBug(
        (28, 2, 0), (28, 2, 2), "tasks on overlay networks lose each other", "moby/moby#50129"
    ),
    KnownBug((29, 0, 0), (29, 2, 0), _NO_ESP, "moby/moby#51798", encrypted=True),
    KnownBug(
        (29, 1, 0),
        (29, 4, 3),
        "a large Raft snapshot is corrupted on its way to a new or lagging manager",
        "moby/moby#52441",
        blocks=False,
    ),
    KnownBug(
        (29, 6, 0),
        (29, 6, 99),
        "a task fails when its pull is denied, although the node has the image",
        "moby/moby#53212",
        blocks=False,
    ),
    KnownBug(
        (29, 8, 0),
        (29, 8, 2),
        "a published port cannot be reached from inside its own node",
        "moby/moby#53713",
        blocks=False,
    ),
    KnownBug(
        (29, 9, 0),
        (29, 9, 99),
        "tasks cannot reach a published port of their own node if it runs ufw",
        "moby/moby#54006",
        blocks=False,
    ),
)
# This bug needs a kernel that stacks AppArmor's profiles, such as that of Ubuntu 26.04.
DENIED_SIGNALS = KnownBug(
    (0, 0, 0),
    (29, 10, 0),
    "AppArmor can deny signals inside containers on this kernel, so that PostgreSQL and other "
    "programs hang",
    "moby/moby#54099",
    blocks=False,
)


def parse(text: str) -> Version | None:
    """The engine's version in `26.1.5+dfsg1` or a package's `5:28.5.2-1~debian.12~bookworm`."""
    found = re.match(r"(?:\d+:)?(\d+)\.(\d+)\.(\d+)", text.strip())
    return (int(found[1]), int(found[2]), int(found[3])) if found else None


def dotted(version: Version) -> str:
    """Format a version as 28.5.2."""
    return ".".join(map(str, version))


def is_untested(text: str | None) -> bool:
    """Return whether an engine is newer than any that we have run, or has an unreadable version.

    A check that rests on an engine's lists and limits only warns there. An empty text means no
    engine.
    """
    version = parse(text or "")
    return bool(text) and (version is None or version[:2] > NEWEST_TESTED)


def is_other_generation(text: str | None) -> bool:
    """Return whether an engine has a higher major version than any that we have run.

    Only there may its kernel modules, firewall chains and endpoints differ from those that we know.
    """
    version = parse(text or "")
    return bool(text) and (version is None or version[0] > NEWEST_TESTED[0])


def is_pin(text: str) -> bool:
    """Whether a text is a version, or the beginning of one: 28, 28.5, 28.5.2."""
    return re.fullmatch(r"\d+(\.\d+){0,2}", text) is not None


def bugs_of(text: str, encrypted: bool = True, stacks_apparmor: bool = False) -> list[KnownBug]:
    """The known bugs of a version; `encrypted`: whether the cluster encrypts its networks."""
    version = parse(text)
    return [
        bug
        for bug in (*KNOWN_BUGS, *([DENIED_SIGNALS] if stacks_apparmor else []))
        if version and bug.first <= version <= bug.last and (encrypted or not bug.encrypted)
    ]


def choose(offered: Iterable[str], pin: str = "", encrypted: bool = True) -> str:
    """Return the newest offered version that matches the pin and has no blocking bug.

    A version without any known bug is preferred, even if the bug would do no harm yet. Among equal
    engine versions the first wins. Raises ValueError with the reason if no version qualifies.
    """
    versions = {text: version for text in offered if (version := parse(text))}
    start = tuple(int(part) for part in pin.split(".") if part)
    newest = sorted(versions, key=versions.__getitem__, reverse=True)
    matching = [text for text in newest if versions[text][: len(start)] == start]
    if not matching:
        known = ", ".join(list(dict.fromkeys(dotted(versions[text]) for text in newest))[:5])
        wanted = f"Docker Engine {pin}" if pin else "Docker Engine"
        raise ValueError(f"the repository has no {wanted} (its newest: {known or 'none'})")
    bugs = {text: bugs_of(text, encrypted) for text in matching}
    usable = [text for text in matching if not any(bug.blocks for bug in bugs[text])]
    if not usable:
        bug = next(bug for bug in bugs[matching[0]] if bug.blocks)
        name = dotted(versions[matching[0]])
        raise ValueError(f"with Docker Engine {name} {bug.problem} ({bug.source})")
    return next((text for text in usable if not bugs_of(text)), usable[0])
