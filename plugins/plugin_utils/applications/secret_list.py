# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the secrets that are empty or that others can know, with one command that sets them."""

import os
import re
import shlex
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from ...module_utils.model.findings import Finding, warning
from ...module_utils.stackfile.definition_data import Definition
from ..stackfile.env_examples import PLACEHOLDER
from .backing_services import stops_database
from .env_advice import COMMAND
from .model import Application
from .secret_origins import Known, Reason, judge
from .secret_uses import Kind, Use, is_own, line_at, variable_name
from .secrets import holders

RULE = "secret-known"


def check(application: Application, definition: Definition) -> Iterator[Finding]:
    """Yield the one finding, if there is such a secret. It has no value."""
    judgement = judge(application, definition)
    listed = {(one.use.label, one.use.place): one for one in judgement.known}
    if not listed:
        return
    reasons = {key: known.reason.value for key, known in listed.items()}
    places = {use.place for use in judgement.uses}  # these are judged by themselves
    for known in listed.values():
        for name, place in _repeats(application, known.use):
            if place not in places:
                reasons.setdefault((name, place), f"the same as {known.use.label}")
    named = "; ".join(
        f"{name} ({os.path.relpath(place, application.folder)}, {reason})"
        for (name, place), reason in reasons.items()
    )
    remedy = [steps(application, [known.use for known in listed.values()])]
    if len(reasons) > len(listed):
        remedy.append("Change every place of one value together.")
    if any(not known.use.is_blank for known in listed.values()):
        remedy.append("A database that exists, or encrypted data, needs its old value.")
    remedy.append(_acceptance(application, list(listed.values()), definition))
    text = f"these secrets are empty, or others can know them: {named}"
    yield warning(str(application.paths[0]), text, " ".join(remedy), RULE)


def _repeats(application: Application, use: Use) -> Iterator[tuple[str, str]]:
    """Yield the other places that spell a secret out. A placeholder's are unrelated."""
    if not (use.is_blank or PLACEHOLDER.fullmatch(use.value)):
        for holder in holders(application, use.value):
            if use.value in (holder.written or line_at(application, holder.place)):
                is_overridden = holder.name == use.name and not holder.written
                yield from [] if is_overridden else [(holder.name, holder.place)]


def _acceptance(application: Application, listed: Sequence[Known], definition: Definition) -> str:
    """Return the line to paste. It has only the empty secrets that may be optional."""
    empty = [known.use for known in listed if known.reason is Reason.EMPTY]
    blank = [use.label for use in empty if not (is_own(application, use) or stops_database(use))]
    if not blank:
        return "To keep a value, list its name under `accepted_secrets` in definition.yml."
    names = ", ".join(dict.fromkeys([*definition.accepted_secrets, *blank]))
    return (
        "To keep a value, or to leave a feature off, list its name in definition.yml, as in "
        f"`accepted_secrets: [{names}]`."
    )


def steps(application: Application, uses: Sequence[Use]) -> str:
    """Return the sentence with the edits and the command that give these secrets new values."""
    edits, names = [], list[str]()
    by_file: dict[Path, list[str]] = {}
    for use in uses:
        if use.kind is Kind.FILE:
            by_file[use.file] = []
        elif not use.source:
            names.append(name := free_variable(application, use))
            place = os.path.relpath(use.place, application.folder)
            edits.append(f"`${{{name}}}` for the value in {place}")
        elif _is_ambiguous(application, use.label):
            by_file.setdefault(use.source.file, []).append(use.label)
        else:
            names.append(use.label)
    commands = [names] if names else []
    commands += [[*words, "--file", os.path.relpath(file)] for file, words in by_file.items()]
    run = " and ".join(f"`{COMMAND} {shlex.join(dict.fromkeys(words))}`" for words in commands)
    return f"Write {', '.join(edits)}. Then run {run}." if edits else f"Run {run}."


def free_variable(application: Application, use: Use, taken: Iterable[str] = ()) -> str:
    """Return a variable of .env that can pass a secret which a Compose file spells out."""
    texts = " ".join(application.project.texts.values())
    used = {*application.values, *re.findall(r"\$\{?(\w+)", texts), *taken}
    # `env set` would change the line of an env file too.
    used |= {
        name
        for service in application.services.values()
        for file in service.env_files
        for name in application.pairs_in(file, {})
    }
    name = variable_name(use.name)
    while name in used:
        name = variable_name(use.service.name, name)
    return name


def _is_ambiguous(application: Application, name: str) -> bool:
    """Return whether env files have a variable with different values, so `env set` needs --file."""
    files = {application.dotenv}
    files |= {file for service in application.services.values() for file in service.env_files}
    return len({application.pairs_in(file, {}).get(name) for file in files} - {None}) > 1
