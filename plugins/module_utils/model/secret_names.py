# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names of variables whose values are never printed."""

from __future__ import annotations

import re

SECRET_NAME = re.compile(
    r"(?i)PASS|PW|SECRET|KEY|TOKEN|SALT|PEPPER|PIN|AUTH|CREDENTIAL|PRIVATE|SEED"
)
