# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the code that a recovery releases or a node's replacement builds, for the further runs."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible.utils.display import Display

from ...module_utils.backup.releases import Release
from ...module_utils.model import bundled
from ...module_utils.model.api import Api
from ...module_utils.model.codec import decode, encode
from ...module_utils.recovery.code import Choice, Comparison
from ..output import printing
from ..release.returns import Return
from ..runtime.vocabulary import COLLECTION
from .context import Context
from .recorded_sources import RecordedSources, consent

TEXTS = ("its data belongs to", "whose jobs then run on that data")
REBUILD_TEXTS = ("it runs", "whose code then runs without its jobs")


@dataclass(frozen=True)
class Decision:
    """The commits to release, if they are not the checkout, and the rest of the stack's Return."""

    release: Release | None = None
    files: str = ""
    builds: str = ""
    back: Return = field(default_factory=Return)


def decide(
    display: Display,
    context: Context,
    releases: Mapping[str, Release | None],
    running: Sequence[str],
    typed: Choice,
    may_ask: bool,
) -> dict[str, Decision]:
    """Decide for the stacks' `releases`. Those of the stacks in `running` are this swarm's own.

    Raises AnsibleError, and ValueError without consent.
    """
    decisions: dict[str, Decision] = {}
    compared: dict[str, tuple[Comparison, Api]] = {}
    for stack, release in releases.items():
        sources = RecordedSources(context, stack)
        if _is_bundled(sources.inputs["folder"]):
            decisions[stack] = _of_checkout(release)
        elif release:
            compared[stack] = sources.compare(release), sources.inputs
        else:
            text = "its backup has no record of a release, so the checkout could not be compared"
            printing.say(display, f"{stack}: {text}. It gets this checkout's code.")
            decisions[stack] = Decision()
    differing = [
        found
        for stack, (found, _inputs) in compared.items()
        # An earlier attempt has had the consent for what runs.
        if not found.is_same and not (stack in running and found.is_exact and not found.obstacle)
    ]
    choices = consent(display, differing, typed, may_ask, TEXTS)
    for stack, (found, inputs) in compared.items():
        if choices.get(stack) is Choice.CHECKOUT:
            decisions[stack] = _of_checkout(found.release)
        else:
            resolves_tags = found.is_same and typed is Choice.CHECKOUT
            decisions[stack] = _of_release(found, inputs, resolves_tags)
            printing.say(display, [] if stack in running else _lines(found))
    return decisions


def for_rebuilds(
    display: Display,
    context: Context,
    releases: Sequence[Release],
    typed: Choice,
    answered: Mapping[str, Choice],
) -> tuple[dict[str, Api], dict[str, Choice]]:
    """Return the encoded Decisions for running releases, and the run's choices so far.

    `answered` are the choices for an earlier build of this run. Raises AnsibleError and ValueError.
    """
    compared = []
    for release in releases:
        sources = RecordedSources(context, release.stack)
        if not _is_bundled(sources.inputs["folder"]):
            compared.append(found := sources.compare(release, with_files=False))
            printing.say(display, _lines(found) if found.is_same else [])
    differing = [found for found in compared if not found.is_same]
    unasked = [found for found in differing if found.release.stack not in answered]
    choices = {**answered, **consent(display, unasked, typed, True, REBUILD_TEXTS)}
    decisions: dict[str, Api] = {
        found.release.stack: encode(Decision(None, found.builds, found.builds))
        for found in differing
        if choices[found.release.stack] is Choice.RECORDED
    }
    return decisions, choices


def _is_bundled(folder: str) -> bool:
    """Whether a stack's sources are the collection's, which the project's git does not have."""
    return Path(folder).resolve() in {
        COLLECTION.resolve() / "stacks" / s.name for s in bundled.STACKS
    }


def _of_checkout(release: Release | None) -> Decision:
    """As in a deploy, a service with data keeps its image while the files name the same tag."""
    digests = {n: i for n, i in release.images.items() if n in release.with_data} if release else {}
    return Decision(release, back=Return(digests=digests))


def _of_release(found: Comparison, inputs: Api, resolves_tags: bool) -> Decision:
    """With `resolves_tags`, a digest that its registry has deleted blocks no recovery."""
    release = found.release
    was_typed = release.tag_from.get("value") not in (None, release.tag_from.get("files"))
    takes_tag = was_typed or inputs["build"] or not inputs["files"]
    back = replace(
        _of_checkout(release).back,
        tag=str(release.tag) if takes_tag and release.tag else None,
        images={} if resolves_tags else {**release.job_images, **release.images},
        skips_jobs=release.is_ahead,
        # The owner has opened or closed the site today, whatever an older commit says.
        private=bool(inputs.get("private")) if found.files else None,
    )
    return Decision(release, found.files, found.builds, back)


def _lines(found: Comparison) -> list[str]:
    release, lines = found.release, []
    if not found.is_same:
        lines.append(f"{release.stack} gets the recorded sources. A deploy releases the checkout.")
    elif not found.is_exact:
        lines.append(
            f"{release.stack}: the record of {release} has no hash of its sources, so edits could "
            "not be compared. It gets this checkout's code."
        )
    if release.is_ahead and release.job_images:
        lines.append(
            f"{release.stack}: a later release's jobs may have changed this data. As in a "
            f"rollback, the job {', '.join(release.job_images)} does not run."
        )
    return lines


@contextmanager
def provided(context: Context, decisions: Mapping[str, Api]) -> Iterator[dict[str, Any]]:
    """Yield the encoded Return for each encoded Decision. Raises GitError and OSError."""
    with ExitStack() as cleanup:
        found = {}
        for stack, encoded in decisions.items():
            decision = decode(Decision, encoded)
            back = decision.back
            if decision.files:
                sources = RecordedSources(context, stack)
                place = cleanup.enter_context(sources.provided(decision.files, decision.builds))
                folders = ("root", "build_root", "folder", "copied")
                back = replace(back, **{name: getattr(place, name) for name in folders})
            found[stack] = encode(back)
        yield found
