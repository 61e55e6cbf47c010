# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the sysctl file from the desired kernel settings that the host accepts."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Collection, Mapping
from pathlib import Path

# A higher value of these limits does no harm, so a host that has one keeps it.
LIMITS = re.compile(
    r"fs\.(file-max|nr_open|aio-max-nr|inotify\.max_\w+)|vm\.max_map_count|net\.core\.somaxconn"
    r"|net\.ipv[46]\.neigh\.default\.gc_thresh\d|net\.netfilter\.nf_conntrack_max"
)
_HEAD = "# Written by monsterstack.swarm: edits are lost with its next run.\n"
# This marks a file that differs from the desired one, so that the next run does not rewrite it.
_WANTED = "# wanted: "


def text_of(values: Mapping[str, object]) -> str:
    """The file with exactly these values."""
    names = sorted(values, key=str.lower)
    return _HEAD + "".join(f"{name} = {values[name]}\n" for name in names)


def digest(values: Mapping[str, object]) -> str:
    """Return the hash that `made_for` gives for a file written for these values."""
    return made_for(text_of(values))


def made_for(text: str) -> str:
    """SHA-256 of the wanted values that a file was written for."""
    noted = re.search(rf"^{_WANTED}(\w+)$", text, re.MULTILINE)
    return noted[1] if noted else hashlib.sha256(text.encode()).hexdigest()


def place(name: str) -> Path:
    """Return a setting's path. If a slash precedes any dot, dots are literal (sysctl.d(5))."""
    slashed = "/" in name.partition(".")[0]
    return Path("/proc/sys", name if slashed else name.translate(str.maketrans("./", "/.")))


def in_force(text: str, read: Callable[[Path], str | None]) -> bool:
    """Whether the kernel has the numbers of our file, or higher limits.

    Other values are not compared: the kernel may print them in another form.
    """
    for name, value in re.findall(r"^([^#\s]+) = (0|[1-9]\d*)$", text, re.MULTILINE):
        now = (read(place(name)) or "").strip()
        if now.isdecimal() and now != value and not higher({name: value}, {name: now}, ""):
            return False
    return True


def higher(wanted: Mapping[str, object], now: Mapping[str, str], earlier: str) -> dict[str, str]:
    """Return the limits that the host has set higher than wanted; `earlier` is the old file.

    A value that an earlier run set on request is left out, so that it can be lowered.
    """
    return {
        name: now[name]
        for name, value in wanted.items()
        if LIMITS.fullmatch(name)
        and str(value).isdecimal()
        and now.get(name, "").isdecimal()
        and int(now[name]) > int(str(value))
        and (f"\n{name} = {now[name]}\n" not in earlier or f"# kept: {name}\n" in earlier)
    }


def file_for(
    wanted: Mapping[str, object], kept: Mapping[str, str], skipped: Collection[str]
) -> str:
    """The file for a host that keeps some values and cannot set others."""
    if not kept and not skipped:
        return text_of(wanted)
    values = {name: value for name, value in {**wanted, **kept}.items() if name not in skipped}
    notes = [f"# kept: {name}" for name in kept] + [f"# skipped: {name}" for name in skipped]
    return text_of(values) + "".join(f"{line}\n" for line in [*notes, _WANTED + digest(wanted)])
