"""The queries of the bundled dashboards, as Grafana would send them."""

import json
from collections.abc import Iterator
from pathlib import Path

STACK = Path(__file__).resolve().parents[2] / "stacks/monitoring"


def queries(node: str, stack: str) -> Iterator[tuple[str, str]]:
    """(place, query) of each panel, annotation and variable."""
    values = {"$node": node, "$stack": stack, "${stack}": stack, "$__rate_interval": "2m"}
    for path in sorted(STACK.glob("dashboards/*.json")):
        board = json.loads(path.read_text())
        found = [(one["title"], of["expr"]) for one in board["panels"] for of in one["targets"]]
        found += [(one["name"], one["expr"]) for one in board["annotations"]["list"]]
        for variable in board["templating"].get("list", []):
            series, _, label = variable["query"].removeprefix("label_values(")[:-1].rpartition(", ")
            found.append((label, f"count by ({label}) ({series})"))
        for title, query in found:
            for name, value in values.items():
                query = query.replace(name, value)
            yield f"{path.stem}: {title}", query
