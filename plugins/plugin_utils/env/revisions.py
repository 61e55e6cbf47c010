# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Number the changes of a stack's vault file, so that no release undoes one.

A clone that has not pulled can reach a higher number with changes of its own. So the file also
lists the digests of the revisions that it was made from.
"""

import hmac
import json
import secrets
from collections.abc import Mapping
from dataclasses import dataclass, replace

from ..stackfile.env_files import Notes

Texts = Mapping[str, str]


@dataclass(frozen=True)
class Revision:
    """A record's `revision`. The number is 0 for a file that has none."""

    number: int = 0
    digest: str = ""


def of(texts: Texts, notes: Notes) -> Revision:
    if not notes.revision:
        return Revision()
    # The salt stays in the vault, so a record's reader cannot guess a short value.
    content = json.dumps([notes.revision, sorted(texts.items())]).encode()
    return Revision(
        notes.revision, hmac.new(notes.salt.encode(), content, "sha256").hexdigest()[:16]
    )


def raised(notes: Notes, texts: Texts, *parents: tuple[Texts, Notes]) -> Notes:
    """Return `notes` with the revision of `texts`, which were made from these `parents`."""
    number = max(earlier.revision for _texts, earlier in parents) + 1
    salts = (earlier.salt for _texts, earlier in parents if earlier.salt)
    notes = replace(notes, revision=number, salt=next(salts, secrets.token_hex(16)))
    # Each parent's digest is computed anew, because an edit by hand leaves its lineage outdated.
    lineage = [one for parent in parents for one in (*parent[1].lineage, of(*parent).digest) if one]
    return replace(notes, lineage=list(dict.fromkeys([*lineage, of(texts, notes).digest])))


def lack(texts: Texts, notes: Notes, released: Revision) -> str:
    """Return why a vault file may lack a value of the `released` revision, or ""."""
    own = of(texts, notes)
    if not released.number or own == released:
        return ""
    if own.number > released.number:
        text = f"its revision {own.number} was not made from the running revision {released.number}"
        return "" if released.digest in notes.lineage else text
    if own.number == released.number:
        return f"its revision {own.number} has other values than the running one of that number"
    return f"it is older than the running revision {released.number}"
