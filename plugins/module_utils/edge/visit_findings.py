# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn a visit into findings, each with the line or the command that corrects it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import urlsplit

from ..model.findings import Finding, warning
from ..model.route_targets import Route, in_url
from ..rollout import page_parts, route_page
from ..rollout.page_findings import CHECK
from ..rollout.page_parts import Address
from ..rollout.route_verdict import PASS_HOST
from ..rollout.stack_variables import Variables
from .visit import Distrust, Loaded, RefusedForm, Visit, path_of

MOST_NAMED = 3  # files in one finding


@dataclass(frozen=True)
class Stack:
    """What is known of a stack. `ports` has `SERVICE:PORT` by the port's number on a laptop."""

    routes: Sequence[Route]
    services: Sequence[str]
    variables: Variables
    ports: Mapping[str, str]

    @property
    def used_ports(self) -> dict[str, str]:
        """Return `ports` with those of containers and variables, whose service may be unknown."""
        used = dict.fromkeys(self.variables.local_ports(), "")
        targets = [*self.ports.values(), *(f"{one.service}:{one.port}" for one in self.routes)]
        return {**used, **{one.rpartition(":")[2]: one for one in targets}, **self.ports}


@dataclass(frozen=True)
class Reading:
    """A visit of `route`. With an `alias`, it has used that host in place of the refused one."""

    stack: Stack
    route: Route
    visit: Visit
    alias: str = ""

    def findings(self) -> list[Finding]:
        form = [self._form(self.visit.form)] if self.visit.form else []
        return [*self._missing(), *self._addresses(), *form]

    def shown(self, url: str) -> str:
        return self._origin(url) + path_of(url)

    def _origin(self, url: str) -> str:
        host = urlsplit(url).hostname or ""
        return f"https://{in_url(self.route.host if host == self.alias else host)}"

    def _missing(self) -> Iterator[Finding]:
        if not (missing := self.visit.missing):
            return
        entries = [
            f"the {kind} {path_of(url)} ({status if status >= 400 else 'a page in its place'})"
            for url, (kind, status) in missing.items()
        ]
        more = f", and {len(entries) - MOST_NAMED} more" if len(entries) > MOST_NAMED else ""
        remedy = "Build such files in the Dockerfile, and serve them under that path."
        if any(map(_is_django, self.visit.pages)):
            remedy = (
                "Run `manage.py collectstatic` in the Dockerfile. Without DEBUG, Django serves no "
                "such file: let your proxy serve STATIC_ROOT, or install whitenoise and add "
                '"whitenoise.middleware.WhiteNoiseMiddleware" to MIDDLEWARE.'
            )
        problem = f"the site lacks {', '.join(entries[:MOST_NAMED])}{more}"
        yield warning(f"{self._origin(min(missing))}/", problem, remedy, CHECK)

    def _addresses(self) -> Iterator[Finding]:
        ports, seen = self.stack.used_ports, set()
        for url, text in self.visit.texts.items():
            for address in page_parts.addresses(text, ports, self.stack.services):
                is_service = address.host in self.stack.services
                target = str(address) if is_service else ports[address.port]
                # A library parses a default for its own site, such as next-auth for port 3000.
                is_default = address.is_parsed and target == _target(self.route)
                if not is_default and str(address) not in seen:
                    seen.add(str(address))
                    problem = f"it has the address {address}, which no visitor's browser reaches"
                    yield warning(self.shown(url), problem, self._instead(address, target), CHECK)

    def _instead(self, address: Address, target: str) -> str:
        old = f"{address.scheme}://" if address.scheme else ""
        new = old and ("wss://" if old.startswith("ws") else "https://")
        place = f"in place of {old}{address}, in the source or in its build argument"
        if not new:
            place += ", and use HTTPS"
        origin = f"{new}{in_url(self.route.host)}"
        for route in sorted(self.stack.routes, key=lambda one: one != self.route):
            if _target(route) == target:
                return f"Write {new}{in_url(route.host)}{route.stripped.rstrip('/')} {place}."
        if not target:
            return f"Write {origin} {place}."
        service, _colon, port = target.rpartition(":")
        path, prefix = address.section or "/api", "" if address.section else "/api"
        entry = f"host: {self.route.host}, path: {path}, service: {service}, port: {port}"
        entry += ", strip_path: true" if prefix else ""
        return (
            f"Write {origin}{prefix} {place}. Unless your proxy passes {path} to {service}, add "
            f"this to `routes` in definition.yml: {{{entry}}}"
        )

    def _form(self, form: RefusedForm) -> Finding:
        origin, response = self._origin(form.page.url), form.page.response
        problem = f"its form refuses a browser's Origin with {form.status}"
        if form.distrust is Distrust.SCHEME:
            problem += ", and accepts it with http://"
            settings = route_page.trust_settings(response.headers, response.cookies)
            setting = ", and ".join(settings) or route_page.ANY_SETTING
            remedy = f"TLS ends at the edge. Let it trust X-Forwarded-Proto, with {setting}."
        else:
            problem += ", and accepts a request without one"
            remedy = f"Set its public URL or its trusted origins to {origin}. {PASS_HOST}"
        if _is_django(form.page):
            # This line works whatever a proxy passes on.
            remedy = f'Add to its settings: CSRF_TRUSTED_ORIGINS = ["{origin}"]'
        return warning(self.shown(form.page.url), problem, remedy, CHECK)


def _target(route: Route) -> str:
    return f"{route.service}:{route.port}"


def _is_django(loaded: Loaded) -> bool:
    return b'name="csrfmiddlewaretoken"' in loaded.response.body
