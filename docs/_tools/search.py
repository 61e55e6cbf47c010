"""MkDocs hook: ranks the search results for a user of the manual.

The guide comes first, and the pages for contributors come last. A section is also found by the
commands that it shows, so "rollback" finds the heading "Roll back".
"""

import json
import re
from pathlib import Path
from typing import Any

# By the parts of `nav`. A page outside it, such as a role's README, has the part "".
BOOSTS = {"Guide": 2.0, "Contributing": 0.1, "": 0.3}
COMMAND = re.compile(r"\$ monsterstack((?: [a-z][a-z-]*(?=[\s<])){1,3})")


def on_page_markdown(_markdown: str, page: Any, **_others: Any) -> None:
    """Weighs a page by its part of the manual."""
    part = page.parent.title if page.parent else ""
    if part in BOOSTS and not page.is_homepage:
        page.meta.setdefault("search", {}).setdefault("boost", BOOSTS[part])


def on_post_build(config: Any) -> None:
    """Tags each section of the search index with its commands, which count less than its title."""
    file = Path(config.site_dir, "search/search_index.json")
    index = json.loads(file.read_text(encoding="utf-8"))
    fields = index["config"]["fields"]
    fields["tags"] = {"boost": fields["title"]["boost"] * 0.4}
    for section in index["docs"]:
        if commands := {command.strip() for command in COMMAND.findall(section["text"])}:
            section["tags"] = sorted(commands)
    file.write_text(json.dumps(index, separators=(",", ":")), encoding="utf-8")
