# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stack's resolved inputs, and their form in playbooks: `__inputs`."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Self

from ...module_utils.model.codec import decode
from ...module_utils.release.inputs import Inputs
from ...module_utils.stackfile.definition_data import CarriedKeys


@dataclass(frozen=True)
class ResolvedStack(Inputs):
    """Inputs with the stack's paths and findings."""

    definition: CarriedKeys = field(default_factory=CarriedKeys)
    files: list[str] = field(default_factory=list)  # the plain stack files that were read
    read_files: list[str] = field(default_factory=list)  # all on the disk, from its folder
    passed_over: list[str] = field(default_factory=list)
    errors: list[dict[str, str]] = field(default_factory=list)
    remarks: list[dict[str, str]] = field(default_factory=list)
    recorded_secrets: dict[str, str] | None = None  # only where the record replaces the files
    folder: str = ""
    file: str = ""
    template: str = ""
    hook_files: dict[str, str] = field(default_factory=dict)
    given_secrets: list[str] = field(default_factory=list)
    unread: str = ""

    @classmethod
    def from_json(cls, data: Mapping[str, object]) -> Self:
        return replace(decode(cls, data), definition=CarriedKeys.of(data))

    def to_json(self) -> dict[str, Any]:
        data = {**self.definition.as_inputs(), **vars(self)}
        del data["definition"]
        if self.recorded_secrets is None:
            del data["recorded_secrets"]
        return data
