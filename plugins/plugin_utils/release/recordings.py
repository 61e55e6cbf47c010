# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep a manager's responses from preflight, so that a rollback can predict its stack file.

The records hold environment values. The run's file is therefore masked, and the facts have its key.
"""

from pathlib import Path
from urllib.parse import quote

from ...module_utils.engine import envelope
from ...module_utils.engine.client import stack_filter
from ...module_utils.engine.observation import RecordedEngine, Response, request
from ...module_utils.preflight.stack_requests import records_filter
from ..output import printing

FACT = "recording_key"


def keep(host: str, sealed: str) -> None:
    _file(host).write_text(sealed, "ascii")


def replay(host: str, key: str, stack: str) -> RecordedEngine:
    """Return an engine with the stack's records. It shows no networks and no other configs."""
    recording = envelope.unseal(_file(host).read_text("ascii"), key)
    responses, own = recording["responses"], stack_filter(stack)
    if records := responses.get(request("/configs", filters=records_filter(stack))):
        responses[request("/configs", filters=own)] = records
    responses[request("/networks", filters=own)] = Response(status=200, text="[]")
    return RecordedEngine(responses, recording["now"])


def _file(host: str) -> Path:
    return printing.run_file(f"recording-{quote(host, safe='')}")
