# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One stack file with its variables filled in, and its values in the types that Docker wants."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from functools import partial
from typing import Any

from ..model.findings import Finding, error
from .dialect import ADVICE
from .interpolation import FormatError, Values, line_of
from .schema import (
    ANY,
    DEPENDS_ON,
    MODE,
    NETWORKS,
    NO_LIST,
    NUMBER,
    PAIRS,
    SHAPE,
    TEXT,
    TIME,
    TRUTH,
    WHOLE,
    as_list,
    as_mapping,
    is_no_list,
    no_such_key,
)

# Keys of Docker Compose for which a stack file has another place.
MOVED = {
    "scale": ("deploy", "replicas"),
    "cpus": ("deploy", "resources", "limits", "cpus"),
    "mem_limit": ("deploy", "resources", "limits", "memory"),
    "mem_reservation": ("deploy", "resources", "reservations", "memory"),
    "pids_limit": ("deploy", "resources", "limits", "pids"),
}
# These Compose keys have no effect on what runs in a swarm.
DROPPED = ("attach", "develop", "pull_policy")
DROPPED_OF_PORTS = ("app_protocol", "name")
GIVE = (
    "Run `monsterstack env set {0}`, or write {0}=… under NAME_env in the inventory, where NAME is "
    "the stack or preview. Before `init`, write it to .env beside the file."
)


def profiles_of(body: Any) -> list[Any]:
    return [str(one) for one in as_list(as_mapping(body).get("profiles"))]


class Reader:
    """Interpolates one stack file, converts its types, and reports unknown keys."""

    def __init__(
        self,
        name: str,
        text: str,
        values: Mapping[str, str],
        findings: list[Finding],
        resting: Collection[str],
    ) -> None:
        self.name, self.text, self.values, self.findings = name, text, values, findings
        self.resting = resting
        self.missing: dict[str, str] = {}

    def document(self, loaded: dict[str, Any]) -> dict[str, Any]:
        """Return the parsed YAML with its variables filled in and its types converted."""
        loaded.pop("name", None)  # the stack's name is its folder's
        services = loaded.get("services")
        if isinstance(services, Mapping):
            loaded["services"] = {
                name: {"profiles": profiles_of(body)} if name in self.resting else _translated(body)
                for name, body in services.items()
            }
        taken = self._fill("", loaded, SHAPE)
        for name, message in self.missing.items():
            place = f"{self.name}:{line}" if (line := line_of(self.text, name)) else self.name
            text = f"the variable {name} has no value" + (f" ({message})" if message else "")
            remedy = f"{GIVE.format(name)} A dollar that belongs to the text is written twice: $$."
            self.findings.append(error(place, text, remedy))
        return dict(taken)

    def _fill(self, where: str, value: Any, shape: Any) -> Any:
        """Return an interpolated copy of a value, because YAML aliases may share the original."""
        if isinstance(value, Mapping):
            known = shape if isinstance(shape, Mapping) else {"*": shape if shape == PAIRS else ANY}
            taken = {}
            for key, inner in value.items():
                place = f"{where}.{key}" if where else str(key)
                if str(key).startswith("x-") and "*" not in known:
                    continue  # extension keys only hold the user's notes and anchors
                if key not in known and "*" not in known:
                    self._unknown(place, str(key), known, inner)
                    continue
                if key == "depends_on" and key in known and inner and not isinstance(inner, str):
                    taken[key] = self._dependencies(place, inner)
                    continue
                if is_no_list(key, inner, known):
                    self._error(place, *NO_LIST)
                    continue
                if inner is None and "*" not in known and key != "content":
                    continue  # the key's content is commented out
                taken[key] = self._fill(place, inner, known.get(key, known.get("*")))
            return taken
        if isinstance(value, list):
            wrong = next((one for one in value if isinstance(one, Mapping)), None)
            if wrong and (shape in (PAIRS, TEXT) or shape is NETWORKS):
                # The message omits the value, which may be a password.
                problem = f"`- {next(iter(wrong))}: …` is not text"
                written = "NAME=value" if shape == PAIRS else "NAME"
                remedy = f"Write `- {written}`, or no dash before any name."
                self._error(where, problem, "Write it in quotes." if shape == TEXT else remedy)
                return {}
            return [self._fill(where, inner, shape) for inner in value]
        if not isinstance(value, str):
            number = isinstance(value, (int, float)) and not isinstance(value, bool)
            if isinstance(value, bool) and shape in (PAIRS, TEXT, TIME):
                remedy = "Write it in quotes." + (f" {ADVICE}" if shape == PAIRS else "")
                self._error(where, f"{str(value).lower()} is not text", remedy)
                return str(value).lower()
            if number and shape == TIME:
                self._error(where, f"{value} has no unit", f"Write {value}s if it is seconds.")
                return f"{value}s"
            return str(value) if number and shape == TEXT else value
        values = Values(self.values)
        try:
            filled = values.fill(value)
        except FormatError as found:
            text = f"{found} begins no variable"
            remedy = "Write a dollar that belongs to the text twice: $$."
            self._error(where, text, remedy)
            return value
        self.missing |= values.missing
        return filled if values.missing else self._typed(where, filled, shape)

    def _dependencies(self, where: str, given: Any) -> dict[str, Any]:
        """`depends_on` as a mapping, so that files with either form can be merged."""
        if not isinstance(given, Mapping):
            return dict.fromkeys(map(str, self._fill(where, as_list(given), TEXT)))
        taken = {str(name): item for name, item in self._fill(where, given, DEPENDS_ON).items()}
        for name, item in taken.items():
            condition = as_mapping(item).get("condition", "")
            if not (isinstance(item, (Mapping, type(None))) and isinstance(condition, str)):
                remedy = "Write `condition: service_healthy`, or another condition, below the name."
                self._error(f"{where}.{name}", "it is no entry of depends_on", remedy)
        return taken

    def _typed(self, where: str, value: str, shape: Any) -> Any:
        kinds: dict[str, Callable[[str], Any]] = {
            WHOLE: int,
            NUMBER: float,
            TRUTH: _truth,
            MODE: partial(int, base=8),
        }
        if isinstance(shape, Mapping):
            shape = shape.get("", ANY)
        if isinstance(shape, tuple) and value not in shape:
            self._error(where, f"{value!r} is not known", f"Write one of {', '.join(shape)}.")
        if shape not in kinds:
            return value
        try:
            return kinds[shape](value)
        except ValueError:
            wanted = "true or false" if shape == TRUTH else "one number"
            self._error(where, f"{value!r} is not {wanted}", "Correct it.")
            return value

    def _error(self, where: str, problem: str, remedy: str) -> None:
        self.findings.append(error(f"{self.name}: {where}", problem, remedy))

    def _unknown(self, where: str, key: str, known: Mapping[str, Any], value: Any) -> None:
        self.findings.append(no_such_key(f"{self.name}: {where}", key, known, value))


def _truth(text: str) -> bool:
    """Parse a YAML 1.1 boolean, as Docker's client does. Raises ValueError."""
    if text.lower() not in ("true", "false", "yes", "no", "on", "off"):
        raise ValueError(text)
    return text.lower() in ("true", "yes", "on")


def _translated(given: Any) -> Any:
    """Return a service with Compose-only keys moved to their Swarm equivalents, or dropped."""
    if not isinstance(given, Mapping):
        return given
    body = {key: value for key, value in given.items() if key not in DROPPED}
    for key, path in MOVED.items():
        if (value := body.pop(key, None)) is not None:
            body = _with_default(body, path, value)
    if body.get("depends_on") == {}:
        body["depends_on"] = []
    if isinstance(body.get("ports"), list):
        body["ports"] = [
            {key: value for key, value in port.items() if key not in DROPPED_OF_PORTS}
            if isinstance(port, Mapping)
            else port
            for port in body["ports"]
        ]
    return body


def _with_default(body: Mapping[str, Any], path: tuple[str, ...], value: Any) -> dict[str, Any]:
    """Return a copy of a mapping with `value` at `path`, unless the path already has a value."""
    first, *rest = path
    if not rest:
        return {first: value, **body}
    inner = body.get(first) or {}
    return (
        {**body, first: _with_default(inner, tuple(rest), value)}
        if isinstance(inner, Mapping)
        else {**body}
    )
