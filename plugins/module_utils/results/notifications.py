# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the receivers of notifications, and build the HTTP request for each."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from ..model.codec import decode
from ..model.findings import Finding, error
from ..model.text import as_lines
from ..records.source import Source

# Ansible warns about a variable named notify, which is also a keyword of tasks.
VARIABLES = ("notifications", "notify")
HEARTBEAT = "heartbeat"  # it gets no message, but a request each minute
KINDS = ("webhook", "slack", "ntfy", HEARTBEAT)
KEYS = (*KINDS, "token", "only_failures")
NODE_FILE = "/usr/local/lib/swarm-jobs/receivers.json"  # it has the receivers by variable
PRINTABLE = re.compile(r"[!-~]*")
TEXT_LIMIT = 900  # characters; ntfy turns more than 4096 bytes into an attachment
ZERO_WIDTH_SPACE = "\u200b"


@dataclass(frozen=True)
class Receiver:
    """A receiver of notifications. `kind` is one of KINDS; URL and token are secrets."""

    kind: str
    url: str
    token: str = ""
    only_failures: bool = False

    def __str__(self) -> str:
        return f"{self.kind} at {urlsplit(self.url).hostname}"


def read_receivers(variable: str, given: Any) -> tuple[list[Receiver], list[Finding]]:
    """Return (receivers, errors) for a list or one entry. An empty URL disables its entry."""
    entries = [given] if isinstance(given, Mapping) else given or []
    if not isinstance(entries, (list, tuple)):
        return [], [error(variable, "it is not a list", "Write '- slack: URL' for each receiver.")]
    receivers: list[Receiver] = []
    findings: list[Finding] = []
    for number, entry in enumerate(entries, 1):
        if problem := _problem(entry):
            findings.append(error(f"{variable}, entry {number}", *problem))
            continue
        token, only_failures = entry.get("token", "").strip(), entry.get("only_failures", False)
        receivers += [
            Receiver(kind, url, token, only_failures)
            for kind in KINDS
            if (url := entry.get(kind, "").strip())
        ]
    return receivers, findings


def _problem(entry: Any) -> tuple[str, str] | None:
    """Return (problem, remedy) for an invalid entry, without quoting any value."""
    if not isinstance(entry, Mapping) or not set(entry) & set(KINDS):
        return (
            "it names no receiver",
            "Write webhook: URL, slack: URL, ntfy: URL or heartbeat: URL.",
        )
    if unknown := sorted(str(key) for key in entry if key not in KEYS):
        return f"unknown key {', '.join(unknown)}", f"The keys are {', '.join(KEYS)}."
    if not isinstance(entry.get("only_failures", False), bool):
        return "only_failures is not a boolean", "Write true or false."
    for key in (*KINDS, "token"):
        value = entry.get(key, "")
        if not isinstance(value, str) or not PRINTABLE.fullmatch(value.strip()):
            return f"{key} is not a string of ASCII characters without spaces", "Correct it."
        if key in KINDS and value.strip() and not _is_url(value.strip()):
            remedy = "Write https://HOST/PATH, without a user name; a login goes under token."
            return f"{key} is not a valid URL", remedy
    return None


def _is_url(text: str) -> bool:
    try:
        url = urlsplit(text)
        usable = url.hostname and url.port != 0 and url.username is None
    except ValueError:
        return False
    return bool(usable) and url.scheme in ("http", "https")


def job_url(environment: Mapping[str, str]) -> str:
    """Return the URL of the current GitLab job or GitHub run, or ""."""
    github = [environment.get(f"GITHUB_{key}") for key in ("SERVER_URL", "REPOSITORY", "RUN_ID")]
    url = "{}/{}/actions/runs/{}".format(*github) if all(github) else ""
    return environment.get("CI_JOB_URL") or url


def events(result: Mapping[str, Any], stacks: Collection[str], url: str) -> list[dict[str, Any]]:
    """Build the webhook documents from result.json and the stacks that the run tried to deploy.

    There is one for each release, and one for a deployment that ended without a verdict. Errors are
    left out, because they quote the application's log.
    """
    if result["dry_run"]:
        return []
    releases = [one for one in result["releases"] if one["stack"] in stacks]
    if not result["succeeded"]:
        unknown = ("number", "tag", "seconds", "put_back", "source", "restores")
        nothing: dict[str, Any] = {**dict.fromkeys(unknown), "services": {}}
        unjudged = sorted(set(stacks) - {one["stack"] for one in releases})
        releases += [{"stack": stack, "verdict": "failed", **nothing} for stack in unjudged]
    found: list[dict[str, Any]] = []
    for release in releases:
        probes = [one for one in result["probes"] if one["stack"] == release["stack"]]
        title, *lines = _lines(release, probes)
        if unreachable := list(result["unreachable"]):
            lines.insert(0, f"Warning: unreachable nodes: {', '.join(unreachable)}.")
        found.append(
            {
                "title": title,
                "text": "\n".join(lines)[:TEXT_LIMIT],
                "succeeded": release["verdict"] == "converged",
                "playbook": result["playbook"],
                "started": result["started"],
                "url": url or None,
                "release": release,
                "probes": probes,
                "unreachable": unreachable,
            }
        )
    return found


def _lines(release: Mapping[str, Any], probes: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return a notification's lines: the title, then the details."""
    name = " ".join(str(part) for part in (release["stack"], release["tag"]) if part)
    good = release["verdict"] == "converged"
    lines = [f"{name}: {'released' if good else 'release failed'}"]
    if release["restores"]:
        lines.append(f"It returns to release {release['restores']}.")
    lines += _commit_lines("From", release["source"])
    if back := release["put_back"]:
        ending = "" if back["verdict"] == "converged" else f", which is {back['verdict']} too"
        lines.append(f"Rolled back to {back['tag']}{ending}.")
        lines += _commit_lines("That is", back["source"])
    bad = {key: one for key, one in release["services"].items() if one["verdict"] != "converged"}
    lines += [f"{key}: {one['verdict']}, {one['message']}" for key, one in bad.items()]
    if good:
        lines.append(f"Release {release['number']} converged in {release['seconds']:.0f} s.")
        lines += [] if release.get("watched", True) else ["The watch was skipped."]
    elif not bad:
        lines.append("The playbook's output has the reason.")
    return lines + [f"{one['failed']} of {one['requests']} requests lost." for one in probes]


def _commit_lines(lead: str, fields: Mapping[str, Any] | None) -> list[str]:
    """Return the line about a commit, in which its subject and author can mention nobody.

    Chat servers also accept a webhook's `text`, and read @all, <!channel> or <users/all> in it.
    """
    if not fields:
        return []
    source = decode(Source, fields)
    author = f", by {source.author}" if source.author else ""
    line = " ".join(as_lines(f"{lead} {source}{author}."))
    return [re.sub("[@<]", rf"\g<0>{ZERO_WIDTH_SPACE}", line)]


def request(receiver: Receiver, event: Mapping[str, Any]) -> tuple[dict[str, str], bytes] | None:
    """Return the POST's headers and body, or None if the receiver skips this event."""
    # Whoever has heard of a problem also hears of its end.
    is_routine = event["succeeded"] and "problem" not in event
    if receiver.kind == HEARTBEAT or (receiver.only_failures and is_routine):
        return None
    headers = {"Authorization": f"Bearer {receiver.token}"} if receiver.token else {}
    text = "\n".join(filter(None, (event["text"], event["url"])))
    if receiver.kind == "ntfy":
        headers["Title"] = event["title"].encode("unicode_escape").decode()
        headers["Tags"] = "white_check_mark" if event["succeeded"] else "rotating_light"
        headers["Priority"] = "default" if event["succeeded"] else "high"
        return {**headers, "Content-Type": "text/plain; charset=utf-8"}, text.encode()
    if receiver.kind == "slack":
        # Escaped, so that an application's error cannot mention a channel.
        text = f"{event['title']}\n{text}".replace("&", "&amp;")
        event = {"text": text.replace("<", "&lt;").replace(">", "&gt;"), "mrkdwn": False}
    return {**headers, "Content-Type": "application/json"}, json.dumps(event).encode()
