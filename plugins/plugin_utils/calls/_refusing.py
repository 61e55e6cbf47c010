# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the errors that a call expects into its refusal."""

from collections.abc import Iterator
from contextlib import contextmanager

from ...module_utils.engine.signatures import CallError


@contextmanager
def refusing(*errors: type[Exception]) -> Iterator[None]:
    """Raise CallError with the text of such an error. It also serves as a decorator."""
    try:
        yield
    except errors as problem:
        raise CallError(str(problem)) from problem
