# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the values on a disk that stand in for a live secret: empty, a placeholder, an example's."""

import re
from collections.abc import Mapping

from ...module_utils.model.redaction import URL_PASSWORD
from ...module_utils.model.secret_names import last_word
from ..stackfile.env_examples import PLACEHOLDER
from . import secret_marks

# A file's values by their names. A file without variables is one value, in bytes.
Written = Mapping[str, str | bytes | None]
_SWITCH = re.compile(r"(?i)true|false|yes|no|on|off|\d{1,3}")


def found(disk: Written, live: Written, example: Written) -> list[str]:
    """Return the names of the `live` secrets for which the `disk` has a stand-in."""
    offered = {part for value in example.values() for part in _parts(value)}
    names = []
    for name, value in live.items():
        if name in disk and disk[name] != value and _is_secret(name, value):
            new = _parts(disk[name]) - _parts(value)
            if any(not part or part in offered or PLACEHOLDER.fullmatch(part) for part in new):
                names.append(name)
    return names


def _parts(value: str | bytes | None) -> set[str]:
    """Return a value, and the passwords inside it."""
    if isinstance(value, bytes):
        return {value.decode(errors="replace").strip()}
    text = (value or "").strip()
    return {text, *URL_PASSWORD.findall(text), *secret_marks.of_value("", text).secrets}


def _is_secret(name: str, value: str | bytes | None) -> bool:
    if not isinstance(value, str) or not value:
        return bool(value)
    is_named = last_word(name) and not _SWITCH.fullmatch(value)
    return bool(is_named or secret_marks.of_value(name, value).secrets)
