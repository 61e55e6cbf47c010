# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate extra variables, --limit and --tags before a run uses them."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ..model.findings import Finding, error
from ..model.text import closest, did_you_mean
from .words import Word, check_words

BRACES = ("{{", "{%", "{#")
# Tags that mean something to Ansible itself.
GENERAL_TAGS = frozenset({"all", "always", "never", "tagged", "untagged"})
SYNONYMS = {
    "node": r"((target|only|limit|variable)_?)?"
    r"(host|node|server|machine|vm|worker|manager|group|target|limit|pattern)s?(_?(name|list)s?)?",
    "service": r"((target|only)_?)?(svc|service|container|task)s?(_?names?)?",
}


def has_braces(value: Any) -> bool:
    """Return whether a value contains text that Ansible would evaluate as a template."""
    if isinstance(value, str):
        return any(brace in value for brace in BRACES)
    if isinstance(value, Mapping):
        return any(has_braces(item) for pair in value.items() for item in pair)
    if isinstance(value, (list, tuple)):
        return any(has_braces(item) for item in value)
    return False


def check_typed_words(
    typed: Mapping[str, Any], words: Mapping[str, Word], others: Collection[str] = ()
) -> list[Finding]:
    """Reject extra variables that contain a template or have an invalid value.

    Ansible would run a template in a value that a pipeline passes on. Phrases are safe, because a
    lookup reads them as plain text. `others` names further extra variables of unknown kind.
    """
    findings = [
        error(
            name,
            "its value has braces, which Ansible would evaluate",
            "Write the value itself, without {{, {% and {#.",
        )
        for name in sorted({*words, *others} & set(typed))
        if has_braces(typed[name]) and not (name in words and words[name].kind == "phrase")
    ]
    templates = {finding.where for finding in findings}
    given = {name: value for name, value in typed.items() if name not in templates}
    return findings + check_words(given, words)


def check_phrases(taken: Mapping[str, Collection[str]]) -> list[Finding]:
    """Report phrases of which Ansible read a part as variables; the input is {phrase: names}."""
    return [
        error(
            name,
            f"Ansible reads a part of its value as separate variables ({', '.join(others)})",
            f"Give it an -e of its own, with a second pair of quotes: -e '{name}=\"…\"'.",
        )
        for name, others in sorted(taken.items())
    ]


def check_dropped(dropped: Iterable[tuple[Sequence[str], str]]) -> list[Finding]:
    """Report text after -e that Ansible ignores, given as (neighbouring variables, text)."""
    return [
        error(
            ", ".join(words) or f"-e {text}",
            "Ansible drops everything after the space" if words else "Ansible drops it",
            f"Put a value with spaces into a second pair of quotes, -e '{words[-1]}=\"…\"', and "
            "separate names with commas."
            if words
            else f"Write the variable with its value: -e {text.split()[0]}=….",
        )
        for words, text in dropped
    ]


def check_inherited(
    typed: Collection[str],
    words: Mapping[str, Word],
    variables: Mapping[str, Collection[str]],
    around: Collection[str] = (),
) -> list[Finding]:
    """Reject extra variables that are set elsewhere, where a destructive one would go unnoticed.

    `variables` has each inventory host's names, and `around` those from importing playbooks.
    """
    findings: list[Finding] = []
    for name in sorted(word for word, kind in words.items() if not kind.inventory):
        if name in typed:
            continue
        holders = [host for host, names in variables.items() if name in names]
        if holders:
            where = name if len(holders) == len(variables) else f"{', '.join(holders)}/{name}"
            text = "the inventory sets a variable that is accepted only as an extra variable (-e)"
            remedy = "Take it out of group_vars and host_vars; if another playbook needs it, give "
            remedy += "it another name there."
            findings.append(error(where, text, remedy))
        elif name in around:
            text = (
                "an importing playbook sets a variable that is accepted only as an extra variable "
                "(-e)"
            )
            remedy = "Take it out of that playbook's variables."
            findings.append(error(name, text, remedy))
    return findings


def check_readers(
    typed: Collection[str], words: Mapping[str, Word], run: Collection[str]
) -> list[Finding]:
    """Reject extra variables that none of the playbooks in `run` reads.

    The check is skipped if the table of extra variables does not know one of these playbooks.
    """
    if not run or not set(run) <= {name for word in words.values() for name in word.playbooks}:
        return []
    readers = " and ".join(sorted(run))
    taken = [name for name, word in words.items() if set(word.playbooks) & set(run)]
    # Longer lists are for help.yml.
    takes = f" {readers} takes {', '.join(taken)}." if 0 < len(taken) <= 10 else ""
    return [
        error(
            name,
            f"this extra variable is not read by {readers}",
            f"{did_you_mean(name, taken)} It belongs to {', '.join(words[name].playbooks)}. "
            f"Without it the run may change more than you intend.{takes}".lstrip(),
        )
        for name in sorted(set(typed) & set(words))
        if words[name].playbooks and not set(words[name].playbooks) & set(run)
    ]


def check_synonyms(
    unknown: Mapping[str, Any], unused: Collection[str], own_tasks: bool, nodes: Collection[str]
) -> list[Finding]:
    """Reject unknown extra variables that other tools use to limit a run.

    `unused` lists the extra variables that the playbook reads and that were not passed. With
    `own_tasks` the user's task file may read any variable, so the value must name nodes too.
    """
    return [
        error(
            name,
            f"nothing here reads this variable, so the run would not be limited to one {word}",
            f"Write -e {word}=… instead. If it is your own, name it in other_variables.",
        )
        for name, value in sorted(unknown.items())
        for word, pattern in SYNONYMS.items()
        if word in unused
        and re.fullmatch(pattern, name, re.IGNORECASE)
        and (not own_tasks or {part.strip() for part in str(value).split(",")} <= set(nodes))
    ]


def check_scaled(services: Iterable[str], scalable: Sequence[str]) -> list[Finding]:
    """Reject the arguments of `monsterstack scale` that name no service with replicas."""
    return [
        error(
            name,
            "the stack has no service of this name that can be scaled",
            did_you_mean(name, scalable) or f"It can scale {', '.join(scalable) or 'nothing'}.",
        )
        for name in services
        if name not in scalable
    ]


def check_limit(
    limit: str, nodes: Sequence[str], played: Collection[str], by_node: bool = False
) -> list[Finding]:
    """Reject a --limit that excludes nodes or localhost.

    `by_node` means that the playbook accepts the extra variable `node` instead.
    """
    missing = [name for name in nodes if name not in played]
    if missing:
        text = (
            f"leaves out {', '.join(missing)}, without which quorum and capacity cannot be checked"
        )
    elif "localhost" not in played:
        text = "leaves out localhost, where most of the checks are made"
    else:
        return []
    remedy = "Remove it: nodes that need no change are not touched."
    if by_node:
        kept = [name for name in nodes if name in played] if missing else []
        remedy = f"Write -e node={','.join(kept) or 'NAME'} instead."
    return [error(f"--limit {limit}", text, remedy)]


def check_tags_typed(
    run: Iterable[str], skip: Iterable[str], known: Collection[str]
) -> list[Finding]:
    """Reject tags that the playbook lacks, or that would skip half a release.

    An unknown tag in --skip-tags is rejected only if it looks misspelt, because molecule skips its
    own tags in every run.
    """
    findings: list[Finding] = []
    for tag in sorted(set(run) - set(known) - {"all"}):
        if tag not in GENERAL_TAGS or not known:
            findings.append(_no_such_tag(f"--tags {tag}", tag, known))
    for tag in sorted(set(skip) - set(known)):
        if tag in GENERAL_TAGS - {"never"} or closest(tag, known, 0.75):
            findings.append(_no_such_tag(f"--skip-tags {tag}", tag, known))
    if "images" in skip and "images" in known:
        text = "a release needs its images, so the stack would be left out too"
        remedy = "Write -e build=false to build nothing, or --skip-tags stack to release nothing."
        findings.append(error("--skip-tags images", text, remedy))
    return findings


def _no_such_tag(where: str, tag: str, known: Collection[str]) -> Finding:
    if not known:
        text = "this playbook has no parts that could be run alone or left out"
        return error(where, text, "Without the option all of it is done.")
    remedy = f"{did_you_mean(tag, known)} Use {', '.join(known)}.".lstrip()
    return error(where, "this playbook has no such tag", remedy)
