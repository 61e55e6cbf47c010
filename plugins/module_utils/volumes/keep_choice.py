# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the source that wins each conflict of `volume keep`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from .keep_conflicts import VOLUME, Comparison, Listing
from .keep_model import Merge, RejectedError, Source

MOST_NAMED = 6


@dataclass(frozen=True)
class Dispute:
    """The conflicts between the same sources of a volume. The likeliest winner is first."""

    volume: str
    paths: Sequence[str]
    sources: Sequence[str]

    def describe(self) -> str:
        named = ", ".join(ascii(path or ".")[1:-1] for path in self.paths[:MOST_NAMED])
        more = f" and {len(self.paths) - MOST_NAMED} more" if self.paths[MOST_NAMED:] else ""
        return f"volume {self.volume}: these sources have different versions of {named}{more}:"

    def offers(self, sources: Iterable[Source]) -> list[str]:
        described = {source.id: source.describe() for source in sources}
        described[VOLUME] = f"{VOLUME} (the files that it has now)"
        return [described[name] for name in self.sources]


def disputes_of(merge: Merge, listings: Mapping[str, Listing]) -> list[Dispute]:
    """Group a volume's conflicts by their sources."""
    comparison = Comparison({name: listings[name] for name in merge.order if name in listings})
    paths: dict[tuple[str, ...], list[str]] = {}
    for conflict in comparison.conflicts():
        paths.setdefault(tuple(conflict.sources), []).append(conflict.path)
    return [Dispute(merge.volume, own, sources) for sources, own in paths.items()]


def named_sources(words: Iterable[str], sources: Sequence[Source]) -> list[str]:
    """Return the sources whose names begin with the words. Raises RejectedError."""
    names = []
    for word in words:
        matching = [source.id for source in sources if source.id.startswith(word[:12])]
        matching = [name for name in matching if name.startswith(word) or len(name) == 12]
        if word != VOLUME and len(matching) != 1:
            known = [source.describe() for source in sources if source.items]
            listed = "\n".join(["These have:", *known]) if known else "None has."
            raise RejectedError(f"task: no single task {word} has data. {listed}")
        names.append(VOLUME if word == VOLUME else matching[0])
    return names


def winners(
    disputes: Sequence[Dispute], named: Sequence[str], ask: Callable[[Dispute], str | None]
) -> tuple[list[str], list[Dispute]]:
    """Return the sources that decide all disputes, and the disputes that got no answer.

    A dispute without an answer adds its first source, which the remedy then proposes.
    """
    chosen = list(named)
    unanswered: list[Dispute] = []
    for dispute in disputes:
        if not set(chosen) & set(dispute.sources):
            answer = None if unanswered else ask(dispute)
            unanswered += [] if answer else [dispute]
            chosen.append(answer or dispute.sources[0])
        elif unanswered and not set(named) & set(dispute.sources):
            unanswered.append(dispute)
    return chosen, unanswered


def decided(merge: Merge, chosen: Sequence[str]) -> Merge:
    """Return a merge in which the chosen sources win."""
    first = [name for name in chosen if name in merge.order]
    return replace(merge, order=list(dict.fromkeys([*first, *merge.order])))
