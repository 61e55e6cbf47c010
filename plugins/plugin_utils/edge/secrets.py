# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Label the edge's secrets with their host names, which edge/state.py reads."""

from collections.abc import Mapping

from ...module_utils.edge import certificates
from ...module_utils.edge.state import CERTIFICATES, GIVEN, HOST_NAMES, NAMES
from ...module_utils.stackfile.objects import Content, labelled
from ...module_utils.stackfile.routes import EDGE
from ..backup import rehearsal
from ..release.inputs import RoleInputs


def with_host_names(inputs: RoleInputs, secrets: Mapping[str, Content]) -> dict[str, Content]:
    """Return a stack's secrets, by short name. Only those of the edge get labels."""
    result = dict(secrets)
    if inputs.config.name != EDGE:
        return result
    if isinstance(text := secrets.get(NAMES), str):
        result[NAMES] = labelled(text, {HOST_NAMES: " ".join(text.split())})
    if isinstance(text := secrets.get(CERTIFICATES), str) and (names := certificates.served(text)):
        is_given = inputs.evaluate("edge_certificates | default([], true) | length > 0")
        is_given = is_given and not rehearsal.is_on(inputs.values)
        labels = {HOST_NAMES: " ".join(names), **({GIVEN: "true"} if is_given else {})}
        result[CERTIFICATES] = labelled(text, labels)
    return result
