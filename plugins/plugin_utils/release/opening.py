# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what keeps a private site from opening."""

from collections.abc import Collection, Iterable

from ...module_utils.model.findings import Finding, Level
from ...module_utils.release.outcome import ReleaseOutcome
from .resolved_stack import ResolvedStack

SECRET_RULES = ("secret-known", "secret-public")


def unset_secrets(stack: ResolvedStack) -> list[Finding]:
    """Return the lint's findings about the secrets that are neither set nor accepted."""
    ignored = stack.lint.get("ignore") or ()
    return [
        Finding.from_json(remark)
        for remark in stack.remarks
        if remark["rule"] in SECRET_RULES and remark["rule"] not in ignored
    ]


def obstacles(stack: ResolvedStack, seen: Iterable[Finding], skipped: Collection[str]) -> list[str]:
    """Return the lines that reject an opening, or none. `seen` is the result of site_check.check.

    What only a browser finds may be intended, so `skipped` passes it. No name passes an error.
    """
    found = [one for one in seen if one.level is Level.ERROR or one.rule not in skipped]
    skippable = sorted({one.rule for one in found if one.level is not Level.ERROR})
    found += unset_secrets(stack)
    if not found:
        return []
    lines = [f"The site of {stack.name} stays private:", *(f"- {one}" for one in found)]
    lines.append("Correct that, release it, and run this again.")
    if skippable:
        lines.append(f"If the pages are meant so, add -e skip_checks={','.join(skippable)}")
    return [line.replace("\n", "\n  ") for line in lines]


def is_clean(stack: ResolvedStack, outcome: ReleaseOutcome) -> bool:
    """Return whether a release has left nothing to correct before its site opens."""
    is_checked = bool(outcome.deployed and outcome.routes)
    return is_checked and not (outcome.remarks or outcome.failure or unset_secrets(stack))
