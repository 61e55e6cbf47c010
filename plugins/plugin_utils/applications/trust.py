# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the frameworks that ignore the edge's X-Forwarded-Proto until their code trusts it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from ...module_utils.model.findings import Finding, warning
from .model import Service
from .sources import Sources


@dataclass(frozen=True)
class Framework:
    """`needs` matches the code that depends on the scheme, in a file that `file` matches.

    `trusts` matches the setting in any file of settings, and in a variable's name.
    """

    file: str
    needs: str
    trusts: str
    setting: str


_FRAMEWORKS = (
    Framework(
        r"app/Http/Middleware/TrustProxies\.php",
        "",
        r"proxies *= *(?!null)\S|forceScheme|forceHttps",
        "protected $proxies = ['10.0.0.0/8'];",
    ),
    Framework(
        r"bootstrap/app\.php",
        r"\A(?!.*Http.Kernel)",
        r"trustProxies|forceScheme|forceHttps",
        "$middleware->trustProxies(at: ['10.0.0.0/8']) to withMiddleware",
    ),
    Framework(
        r"config/packages/framework\.yaml",
        "",
        r"(?i)trusted_proxies",
        "trusted_proxies: 10.0.0.0/8",
    ),
    Framework(
        r".*settings(?:/\w+)?\.py",
        "CsrfViewMiddleware",
        "SECURE_PROXY_SSL_HEADER|CSRF_TRUSTED_ORIGINS|FORWARDED_ALLOW_IPS|forwarded.allow.ips",
        'SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")',
    ),
    Framework(
        r".*\.[cm]?[jt]s",
        r"(?:express|cookie)-session.*\bsecure: *(?!false)",
        r"trust proxy|\bproxy: *true",
        'app.set("trust proxy", "uniquelocal")',
    ),
)
_FILES = re.compile(
    r"(?i)settings|config|session|TrustProxies|AppServiceProvider|\b(?:app|main|server|index)\."
)


def check(service: Service, sources: Sources) -> Iterator[Finding]:
    """Name the file in which a service's framework must be told to trust the edge."""
    texts = sources.matching(_FILES)
    given = " ".join([service.command, *service.environment, *service.built.variables])
    for framework in _FRAMEWORKS:
        files = [
            file
            for file, text in texts.items()
            if re.fullmatch(framework.file, str(file.relative_to(sources.folder)))
            if re.search(framework.needs, text, re.DOTALL)
        ]
        if files and not any(re.search(framework.trusts, one) for one in (given, *texts.values())):
            text = (
                f"{service.name} does not trust the edge's X-Forwarded-Proto, so it takes HTTPS "
                "requests for HTTP, which breaks links or logins"
            )
            yield warning(str(files[0]), text, f"Add {framework.setting}", "route-scheme")
            return
