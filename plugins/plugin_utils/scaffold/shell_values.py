# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask for the variables that the Compose files need, and that a laptop takes from its shell."""

from ...module_utils.dialect.files import SHELL
from ...module_utils.model.secret_names import ends_like_own_key
from ..applications import open_values
from ..applications.model import Application
from ..applications.web_service import Ask, Hidden


def stand_ins(application: Application) -> dict[str, str]:
    """Return a text for each such variable, so that the rest of the files can be read."""
    required = sorted(application.interpolation.required.keys() - {*SHELL})
    # A digit is valid as a port, a count and a tag.
    return dict.fromkeys(required, "1") | open_values.stand_ins(application)


def asked(application: Application, ask: Ask) -> dict[str, str]:
    """Return the typed values. The application's own keys get random ones without a question."""
    secrets, answers = open_values.stand_ins(application), {}
    for name in stand_ins(application):
        if not (name in secrets and ends_like_own_key(name)):
            question = f"{name} has no value. Type production's, or press Enter to set it later"
            answers[name] = ask(
                Hidden(f"{question} (hidden):") if name in secrets else f"{question}:"
            )
    return {name: answer.strip() for name, answer in answers.items() if answer.strip()}
