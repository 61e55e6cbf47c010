# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write a service's disposable paths into a stack file, and keep the rest of its text as it is."""

import json
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

import yaml

from ...module_utils.volumes.container_data import DISPOSABLE
from .override_volumes import with_entry


def with_label(text: str, service: str, paths: Sequence[str]) -> str:
    """Return the text in which the service's label has exactly these paths.

    Raises ValueError if the file's form defeats the edit.
    """
    value = ",".join(paths).replace("$", "$$")
    with suppress(yaml.YAMLError, LookupError, TypeError, AttributeError):
        # JSON separates the values that an alias shares, so that a change to both is noticed.
        expected = json.loads(json.dumps(yaml.load(text, yaml.BaseLoader)))
        body = expected["services"][service] = expected["services"].get(service) or {}
        hides_merged_labels = "labels" not in body and "labels" in json.dumps(body.get("<<"))
        edited = _edited(text, service, body, value)
        if not hides_merged_labels and yaml.load(edited, yaml.BaseLoader) == expected:
            return edited
    raise ValueError(f"the labels of {service} are not written as a plain block of lines")


def _edited(text: str, service: str, body: dict[str, Any], value: str) -> str:
    """Return the text with the label, and make the same change to the service's parsed `body`."""
    path = ("services", service, "labels")
    labels = body["labels"] = body.get("labels") or ([] if body.get("labels") == [] else {})
    if isinstance(labels, dict):
        is_present, labels[DISPOSABLE] = DISPOSABLE in labels, value
        if is_present:
            return _replaced(text, (*path, DISPOSABLE), value)
        return with_entry(text, (*path, DISPOSABLE), value)
    entry, names = f"{DISPOSABLE}={value}", [label.partition("=")[0] for label in labels]
    if DISPOSABLE in names:
        labels[names.index(DISPOSABLE)] = entry
        return _replaced(text, (*path, names.index(DISPOSABLE)), entry)
    labels.append(entry)
    return with_entry(text, path, [entry])


def _replaced(text: str, path: Sequence[str | int], value: str) -> str:
    """Return the text with another scalar at a path of keys and indexes."""
    node: Any = yaml.compose(text)
    for step in path:
        children = node.value if isinstance(step, int) else {k.value: v for k, v in node.value}
        node = children[step]
    quoted = json.dumps(value, ensure_ascii=False)
    return f"{text[: node.start_mark.index]}{quoted}{text[node.end_mark.index :]}"
