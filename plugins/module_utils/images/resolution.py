# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Resolve a release's images: which to look up or build, their source hashes and references."""

from __future__ import annotations

import hashlib
import os
import posixpath
import stat
from collections.abc import Collection, Iterable, Mapping
from contextlib import nullcontext, suppress
from pathlib import Path
from typing import Any

from ..engine import git_command
from ..model.nodes import label_text
from ..model.references import ADD_BUILD, familiar, is_absent, parse_reference, registry_of
from ..model.registries import image_in
from . import base_images, build_options, context_secrets, dockerfile
from .context_copy import Hashes
from .dockerignore import ignore_patterns, is_ignored
from .identity import short_hash

# These are a build's options in a stack file, apart from its context. `withheld` lists the
# controller's secrets inside that context.
BUILD_OPTIONS = (
    *("dockerfile", "dockerfile_inline", "target", "args", "labels", "no_cache", "platforms"),
    *("secrets", "ssh", "folder", "additional_contexts", "provenance", "withheld"),
)
# These names stay out of an image, unless an exception in the .dockerignore names them.
# A Dockerfile can name .git too.
GIT = ".git"
ALWAYS_IGNORED = ("__pycache__", GIT)
# A task hashes a context for its tag, its plan and its manifest.
HASHES = Hashes()


def path_in_registry(reference: str) -> str:
    """The name without its registry: `docker.io/library/redis:8` gives `library/redis`."""
    name = parse_reference(reference).name
    first, slash, rest = name.partition("/")
    return rest if slash and ("." in first or ":" in first or first == "localhost") else name


def _patterns_of(folder: Path, file: str) -> tuple[str, ...]:
    """Return the ignore patterns; Dockerfile.dockerignore takes precedence over .dockerignore."""
    own = folder / f"{file}.dockerignore"
    dockerignore = own if own.is_file() else folder / ".dockerignore"
    data = dockerignore.read_bytes() if dockerignore.is_file() else b""
    return ignore_patterns(data.decode("utf-8-sig", "surrogateescape"))


def _never_sent(patterns: Iterable[str]) -> set[str]:
    named = {part for one in patterns if one.startswith("!") for part in one[1:].split("/")}
    return set(ALWAYS_IGNORED) - named


def needs_git(folder: Path, file: str, inline: str | None = None) -> bool:
    """Return whether a build's Dockerfile names `.git`. Raises OSError."""
    if not inline and (folder / file).is_file():
        inline = (folder / file).read_text("utf-8-sig", "replace")
    return dockerfile.names_git(inline or "")


def sent_paths(
    folder: Path,
    file: str = "Dockerfile",
    withheld: Iterable[str] = (),
    with_git: bool | None = None,
) -> list[str]:
    """The paths of a build context that a builder needs: relative, each after its folder.

    The Dockerfile and the lists of what is ignored are among them even where they ignore
    themselves: Docker reads them all the same. Secrets never are, whatever those lists say;
    `withheld` names those of this run. `with_git` replaces the answer of needs_git for `file`.
    Raises OSError and ValueError.
    """
    folder = folder.resolve()
    if context_secrets.holds_credentials(folder):
        raise ValueError(
            "the build context is the folder with the cluster's credentials. Move them to a "
            "folder of their own, and set credentials_dir"
        )
    secrets = {folder / path for path in withheld}
    patterns = _patterns_of(folder, file)
    read = {folder / name for name in (file, f"{file}.dockerignore", ".dockerignore")}
    read = {one for path in read if path.exists() for one in (path, path.resolve())}
    inside = [path.relative_to(folder) for path in read if path.is_relative_to(folder)]
    needed = {one.as_posix() for path in inside for one in (path, *path.parents)}
    has_exceptions = any(pattern.startswith("!") for pattern in patterns)
    sent: set[str] = set()
    with_git = needs_git(folder, file) if with_git is None else with_git
    never = _never_sent(patterns) - ({GIT} if with_git else set())

    def visit(above: tuple[str, ...]) -> None:
        prefix = f"{above[-1]}/" if above else ""
        for entry in list(os.scandir(folder / prefix)):
            relative = prefix + entry.name
            if entry.name in never or context_secrets.is_secret(Path(entry.path), secrets):
                continue
            ignored = is_ignored(relative, patterns)
            is_sent = relative in needed or not ignored
            if is_sent:
                sent.update((*above, relative))
            # Avoid entering an ignored folder, which may be large or unreadable.
            if entry.is_dir(follow_symlinks=False) and (is_sent or has_exceptions):
                with suppress(PermissionError) if ignored else nullcontext():
                    visit((*above, relative))

    visit(())
    return sorted(sent)


def tree_hash(folder: Path, file: str = "Dockerfile", withheld: Iterable[str] = ()) -> str:
    """12 hex digits of SHA-256 over a build context: paths, contents, links, empty folders, modes.

    Only two mode bits count, owner-execute and others-read: the rest differ between clones. The
    Dockerfile (`file`) always counts, because Docker reads it even if .dockerignore excludes it.
    Raises ValueError if the folder has no Dockerfile.
    """
    dockerfile_of(folder, file)
    return _tree_hash(folder, file, withheld)


def _revision(git: Path) -> str:
    """Return a repository's commit and nearest tags, or "". Its files differ between clones."""
    commit = git_command.text(git.parent, "--git-dir", GIT, "rev-parse", "--verify", "HEAD")
    return commit and commit + git_command.text(
        git.parent, "describe", "--tags", "--always", "--long", "--abbrev=40"
    )


def _tree_hash(
    folder: Path, file: str, withheld: Iterable[str], with_git: bool | None = None
) -> str:
    file = posixpath.normpath(file)  # as the paths below are written
    patterns = _patterns_of(folder, file)
    # The default name is not hashed, so that images built by earlier versions still match.
    digest = hashlib.sha256(b"" if file == "Dockerfile" else f"{file}\0\n".encode())
    repositories: tuple[str, ...] = ()
    paths = sent_paths(folder, file, withheld, with_git)
    for relative in sorted(paths, key=lambda one: one.split("/")):
        if relative.startswith(repositories):
            continue
        path = f"{folder}/{relative}"
        if posixpath.basename(relative) == GIT and (revision := _revision(Path(path))):
            digest.update(os.fsencode(f"{relative}\0{revision}\n"))
            repositories += (f"{relative}/",)
            continue
        if relative != file and is_ignored(relative, patterns):
            continue
        status = os.lstat(path)
        if stat.S_ISLNK(status.st_mode):
            digest.update(os.fsencode(f"{relative}\0link\0{Path(path).readlink()}\n"))
        elif stat.S_ISREG(status.st_mode):
            content = HASHES.of(path, status)
            digest.update(os.fsencode(f"{relative}\0{status.st_mode & 0o100:o}\0{content}\n"))
        elif stat.S_ISDIR(status.st_mode) and set(os.listdir(path)) <= set(ALWAYS_IGNORED):
            digest.update(os.fsencode(f"{relative}\0folder\n"))
        if not status.st_mode & 0o004:
            digest.update(os.fsencode(f"{relative}\0private\n"))
    return digest.hexdigest()[:12]


def dockerfile_of(folder: Path, file: str = "Dockerfile") -> Path:
    """The Dockerfile of a build context. Raises ValueError when there is none."""
    path = folder / file
    if not path.is_file():
        raise ValueError(f"{folder}: there is no {file}, so no image can be built from it.")
    return path


def planned_builds(
    missing: Iterable[Mapping[str, Any]],
    build_args: Mapping[str, Any],
    architectures: Collection[str] = (),
    trees: dict[tuple[str, ...], str] | None = None,
) -> list[dict[str, Any]]:
    """Return a build plan for each entry of wanted_images: {…, args, bases, seed}.

    `args` are the common `build_args`, overridden by the entry's own. `bases` are the images that
    the Dockerfile reads. `seed` is a hash of the sources, the options and the declared arguments.
    `platforms` is reduced to the nodes' `architectures`. `trees` keeps the contexts' hashes for
    further calls. Raises ValueError for an image that cannot be built.
    """
    plans: list[dict[str, Any]] = []
    trees = {} if trees is None else trees
    for build in missing:
        try:
            plans.append(_planned(build, build_args, architectures, trees))
        except ValueError as error:
            raise ValueError(f"{build['key']} ({build['context']}): {error}") from error
    return plans


def _planned(
    build: Mapping[str, Any],
    build_args: Mapping[str, Any],
    architectures: Collection[str],
    trees: dict[tuple[str, ...], str],
) -> dict[str, Any]:
    folder, file = Path(build["context"]), build.get("dockerfile") or "Dockerfile"
    for problem in build_options.unsupported(build):
        raise ValueError(f"{problem}. {build_options.ELSEWHERE}")
    inline = build.get("dockerfile_inline")
    text = inline or dockerfile_of(folder, file).read_text("utf-8-sig", "replace")
    if not (folder / file).resolve().is_relative_to(folder.resolve()):
        inline = text  # only the context is sent
    tag = build["image"]["tag"]
    # Only a stack file's builds name their Dockerfile; as in Compose, their ARG defaults apply.
    stamp = {"VERSION": tag} if dockerfile.takes_tag(text, "dockerfile" in build) else {}
    given = {**build_args, **stamp, **(build.get("args") or {})}
    args = {name: label_text(value) for name, value in given.items()}
    found = dockerfile.read(text, args)
    used = {name: args[name] for name in found.arguments if name in args}
    target = [build["target"]] if build.get("target") else []
    options = {key: build[key] for key in ("labels", "platforms", "secrets") if build.get(key)}
    options |= {"inline": inline} if inline else {}
    options |= {"no_cache": tag} if build.get("no_cache") else {}  # each tag is built anew
    withheld = build.get("withheld", ())
    with_git = dockerfile.names_git(text)
    if (tree := (str(folder), file, str(with_git), *withheld)) not in trees:
        trees[tree] = (
            _tree_hash(folder, file, withheld, with_git)
            if inline
            else tree_hash(folder, file, withheld)
        )
    return {
        **build,
        **({"dockerfile_inline": inline} if inline else {}),
        **build_options.chosen(build, text, architectures),
        "args": args,
        "bases": list(found.bases),
        **base_images.floating(found.bases, dockerfile.stage_names(text)),
        "seed": short_hash([trees[tree], used, *target, *([options] if options else [])]),
    }


def changed_sources(
    build: Mapping[str, Mapping[str, Any]],
    references: Mapping[str, str],
    seeds: Iterable[Mapping[str, str]],
    sources: str,
    build_args: Mapping[str, Any],
) -> list[str]:
    """Return the keys of `build` whose sources changed since their `references` were built.

    `seeds` are the `sources` of host_info, one for each host. Images that no host knows and
    unreadable sources are skipped.
    """
    known = {name: seed for of_host in seeds for name, seed in of_host.items()}
    changed = []
    for key in [key for key in build if key in references]:
        name, tag, digest = parse_reference(references[key])
        if built_from := known.get(f"{familiar(name)}@{digest}"):
            with suppress(ValueError, OSError):
                wanted = wanted_images({key: build[key]}, {}, {}, "", tag, sources)
                if planned_builds(wanted, build_args)[0]["seed"] != built_from:
                    changed.append(key)
    return changed


def wanted_images(
    build: Mapping[str, Mapping[str, Any]],
    upstream: Mapping[str, str],
    known: Mapping[str, str],
    registry: str,
    tag: str,
    sources: str,
    load: bool = False,
) -> list[dict[str, Any]]:
    """Return the images to look up: [{key, built, context or source, image{name, tag}}].

    Contexts are folders below `sources`. They are not read, because a run that only pulls has no
    sources. With `load`, an upstream image is kept in the cluster's registry under its own path.
    """
    wanted: list[dict[str, Any]] = []
    for key, image in build.items():
        if key not in known:
            context = (Path(sources) / image["context"]).resolve()
            wanted.append(
                {
                    "key": key,
                    "built": True,
                    "context": str(context),
                    **{key: image[key] for key in BUILD_OPTIONS if image.get(key)},
                    "image": {
                        "name": image_in(registry, image["repository"]),
                        "tag": tag,
                    },
                }
            )
    for key, reference in upstream.items():
        if key not in known:
            name, upstream_tag, digest = parse_reference(reference)
            wanted.append(
                {
                    "key": key,
                    "built": False,
                    "source": reference,
                    "image": {
                        "name": f"{registry}/{path_in_registry(reference)}" if load else name,
                        "tag": upstream_tag or "latest",
                        **({"digest": digest} if digest and not load else {}),
                    },
                }
            )
    return wanted


def image_references(
    wanted: Iterable[Mapping[str, Any]], answers: Iterable[Mapping[str, Any]]
) -> dict[str, str]:
    """Return {key: reference with digest, or else name:tag}; later `answers` take precedence.

    An image that is pinned by digest stays as it is written.
    """
    wanted = list(wanted)
    pinned = {item["key"]: item["source"] for item in wanted if item["image"].get("digest")}
    # A lookup by digest does not show what the tag points to, so it is skipped.
    found = {
        (item["name"], item["tag"]): item["ref"]
        for item in answers
        if item.get("ref") and not item.get("by_digest")
    }
    images = {item["key"]: (item["image"]["name"], item["image"]["tag"]) for item in wanted}
    return {key: found.get(image) or ":".join(image) for key, image in images.items()} | pinned


def refusals(
    answers: Iterable[Mapping[str, Any]],
    may_build: Iterable[str],
    host: str,
    sources: Iterable[str] = (),
) -> list[str]:
    """Return the error messages for images that a release cannot get, or [].

    `answers` are image_info's results from `host`. The names in `may_build` are built if missing;
    those in `sources` could be built if building were allowed. An unresponsive registry is reported
    once.
    """
    may_build, sources = set(may_build), set(sources)
    missing: list[str] = []
    buildable = False
    others: dict[str, str] = {}
    for answer in answers:
        name, tag, kind = answer["name"], answer["tag"], answer.get("error")
        denied = kind == "unauthorized" and "denied" in (answer.get("message") or "").lower()
        if answer["exists"] or (is_absent(answer) and name in may_build):
            continue
        if kind == "not_found" and answer.get("by_digest"):
            others[name] = (
                f"{name} does not have the digest that the stack's files name. Write one that is "
                "there, or leave the digest out."
            )
        elif kind == "not_found":
            tags = answer.get("tags")
            known = f"; it has {', '.join(tags)}" if tags else ""
            known = "; it has no tag at all" if tags == [] else known
            missing.append(f"{name} has no tag {tag}{known}.")
            buildable = buildable or name in sources
        elif kind == "rate_limited":
            others[registry_of(name)] = (
                f"{registry_of(name)} has rate-limited {host} ({answer.get('message')}). Wait and "
                "run it again, or add a login under `registries` in the inventory: anonymous pulls "
                "are counted by IP address, which others may share."
            )
        elif denied:
            # Docker Hub and GHCR give the same response for a private and a missing image.
            others[name] = (
                f"{name}:{tag}: there is no such image, or it is private. Check its name. "
                f"{ADD_BUILD} A private image needs a login that may read it: under "
                "`registries` in the inventory, or registry_user and registry_password for the "
                "cluster's registry."
            )
        elif kind == "unauthorized":
            others[registry_of(name)] = (
                f"{registry_of(name)} rejects the login for {name}:{tag}. Check registry_user and "
                "registry_password, or registries for a registry that is not the cluster's."
            )
        else:
            others[registry_of(name)] = (
                f"{registry_of(name)} does not respond to {host} ({answer.get('message')}). Check "
                "its name, its certificate and the network."
            )
    if missing:
        missing.append(
            "Name an existing tag, or remove build=false to build it."
            if buildable
            else "Name an existing tag."
        )
    return [*missing, *others.values()]


def kept_images(
    running: Mapping[str, str],
    running_tag: str,
    tag: str,
    build: Iterable[str],
    upstream: Mapping[str, str],
    asked: bool = False,
    only: Iterable[str] = (),
    load: bool = False,
    pull: bool = False,
    unpinned: bool = False,
) -> dict[str, str]:
    """Return the running references that this release keeps, including their digests.

    A built image stays while the tag stays, and an upstream image while its name and tag stay, so a
    tag moved upstream does not change a reapplied release. With `asked` (an explicit tag), built
    images with another tag are not kept. With `only`, no other built image changes. With `load`,
    upstream images are kept where wanted_images puts them. With `pull`, all tags (or those of
    `only`) are resolved again, except for built images that an earlier release left at another tag.
    With `unpinned`, references without a digest are kept too.
    """
    only = set(only)
    kept: dict[str, str] = {}
    for key, reference in running.items():
        name, reference_tag, digest = parse_reference(reference)
        wanted_name, wanted_tag, wanted_digest = parse_reference(upstream.get(key, ""))
        if (not digest and not unpinned) or (pull and (not only or key in only)):
            # An earlier release skipped this image, so its tag differs from the stack's.
            left_out = key not in only and tag == running_tag != reference_tag
            if key in build and digest and not asked and left_out:
                kept[key] = reference
            continue
        stays = reference_tag == tag if asked or only else tag == running_tag
        ours = key in build and (stays or bool(only and key not in only))
        same = familiar(name) == familiar(wanted_name)
        # A loaded image is in the cluster's registry with another digest; a pinned one may stay.
        moved = load and not same and path_in_registry(name) == path_in_registry(wanted_name)
        same = moved or (same and (not load or bool(wanted_digest)))
        same = same and (reference_tag or "latest") == (wanted_tag or "latest")
        same = same and (moved or wanted_digest in ("", digest))
        if ours:
            kept[key] = reference
        elif key in upstream and same:
            # Spell the name as the stack's files do, like the previous release.
            kept[key] = reference if load else f"{wanted_name}{reference[len(name) :]}"
    return kept
