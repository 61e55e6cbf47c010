"""MkDocs hook: makes links that leave docs/ work on the site, as they do on a Git host.

Each linked file of the repository becomes a page below repository/: Markdown as it is, any other
file as a code listing.
"""

import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
LINK = re.compile(r"(?<=\]\()(?!\w+:)[^)#\s]+")
LANGUAGES = {".yml": "yaml", ".j2": "jinja", ".py": "python"}
# The file in the repository behind each page of the site.
sources: dict[str, Path] = {}


def _uri(path: Path) -> str:
    """The place of a repository's file in the site."""
    if path.is_relative_to(DOCS) and not path.is_relative_to(DOCS / "_tools"):
        return path.relative_to(DOCS).as_posix()
    # Web servers hide names that begin with a dot.
    name = f"repository/{path.relative_to(ROOT).as_posix()}".replace("/.", "/dot-")
    return name if path.suffix == ".md" else f"{name}.md"


def _linked(page: Path) -> Iterator[Path]:
    for target in LINK.findall(page.read_text(encoding="utf-8")):
        path = (page.parent / target).resolve()
        if path.exists() and path.is_relative_to(ROOT):
            yield path


def _content(path: Path) -> str:
    if path.suffix == ".md":
        return path.read_text(encoding="utf-8")
    if path.is_dir():
        text = "\n".join(sorted(one.name for one in path.iterdir()))
    else:
        text = path.read_text(encoding="utf-8")
    head = f"---\nsearch: {{exclude: true}}\n---\n# {path.relative_to(ROOT)}\n\n"
    return f"{head}``````{LANGUAGES.get(path.suffix, 'text')}\n{text}\n``````\n"


def on_config(config: Any) -> None:
    """Gives headings the anchors that Git hosts give them."""
    config.mdx_configs["toc"]["slugify"] = lambda title, separator: re.sub(
        r"[^\w\- ]", "", title.lower()
    ).replace(" ", separator)


def on_files(files: Any, config: Any) -> None:
    """Adds the files that pages link to, and those that these link to."""
    sources.clear()
    sources.update({_uri(page): page for page in DOCS.rglob("*.md")})
    unread = list(sources.values())
    while unread:
        for path in _linked(unread.pop()):
            uri = _uri(path)
            if uri.startswith("repository/") and uri not in sources:
                sources[uri] = path
                level = InclusionLevel.NOT_IN_NAV
                files.append(File.generated(config, uri, content=_content(path), inclusion=level))
                if path.suffix == ".md":
                    unread.append(path)


def on_page_markdown(markdown: str, page: Any, **_others: Any) -> str:
    """Points each link at its target's place in the site. MkDocs reports broken ones."""
    source = sources[page.file.src_uri]
    if source.suffix != ".md":
        return markdown

    def moved(link: re.Match[str]) -> str:
        path = (source.parent / link[0]).resolve()
        if not path.is_relative_to(ROOT):
            return link[0]
        return os.path.relpath(_uri(path), Path(page.file.src_uri).parent)

    return LINK.sub(moved, markdown)
