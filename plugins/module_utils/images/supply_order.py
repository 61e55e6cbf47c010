# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the controller asks of the module _images_supply, and what the module returns."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any


class BuildError(Exception):
    """A sentence for the user, and what a program printed."""

    def __init__(self, problem: str, log: str = "") -> None:
        super().__init__(problem)
        self.log = log


@dataclass(frozen=True)
class Transfer:
    """The changes to one context. The new and changed files are in the call's archive."""

    digest: str  # of the manifest that the build needs
    base: str = ""  # of the manifest that the changes apply to; empty if none are sent
    removed: list[str] = field(default_factory=list)
    secrets: list[str] = field(default_factory=list)  # paths that the builder must not keep


@dataclass(frozen=True)
class Attachment:
    """What a build needs of the controller, beside its plan."""

    context: str  # the name of its Transfer
    labels: dict[str, str] = field(default_factory=dict)  # the build's own take precedence
    # Secrets and SSH keys in base64, by the suffixes of build_options.mounts.
    files: dict[str, str] = field(default_factory=dict, repr=False)


@dataclass(frozen=True)
class Pending:
    """An image that the registry does not have as `name:tag` yet."""

    name: str
    tag: str
    source_tag: str
    digest: str = ""  # overlay2 knows it only after the upload
    image_id: str = ""  # in this host's engine, if the image is to be uploaded from there
    is_stored: bool = False  # the registry has it under the source tag

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Pending:
        return cls(**data)


@dataclass(frozen=True)
class Order:
    """One call. Logins are {address, username, password}, and limits are bytes.

    The module looks up `images`. If each missing one has an entry in `plans`, it builds them.
    `builds` are built in any case, and `tags` (an earlier call's `untagged`) are pushed.
    """

    folder: str
    images: list[dict[str, str]] = field(default_factory=list)
    plans: list[dict[str, Any]] = field(default_factory=list, repr=False)
    builds: list[dict[str, Any]] = field(default_factory=list, repr=False)
    tags: list[dict[str, Any]] = field(default_factory=list)
    bases: dict[str, dict[str, str]] = field(default_factory=dict)  # the input images_bases
    list_tags: bool = False
    logins: list[dict[str, str]] = field(default_factory=list, repr=False)
    checks_logins: bool = False  # do nothing unless the host has stored `logins`
    push_login: dict[str, str] = field(default_factory=dict, repr=False)
    stack: str = ""
    cache_limit: int | None = None
    context_limit: int | None = None
    attachments: dict[str, Attachment] = field(default_factory=dict)  # by the builds' keys
    transfers: dict[str, Transfer] = field(default_factory=dict)
    # With images_builder, the manager returns the builds instead of running them. The builder saves
    # the images without the manager's layers, and the manager loads and pushes them.
    returns_builds: bool = False
    save_as: str = ""
    layers: list[list[str]] = field(default_factory=list)
    load_from: str = ""
    loaded: list[str] = field(default_factory=list)
    # The caller publishes the outcome's `pending` images (publishing.py). Until then the registry
    # gets no release's tag, and an image only if its digest is unknown without the upload.
    defers_push: bool = False
    forgets: bool = False  # remove the stack's contexts

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Order:
        nested: dict[str, Any] = {
            "attachments": {key: Attachment(**one) for key, one in data["attachments"].items()},
            "transfers": {name: Transfer(**one) for name, one in data["transfers"].items()},
        }
        return cls(**{**data, **nested})


@dataclass
class Outcome:
    """`images` are image_info's results for the order's images, once `pending` is published."""

    images: list[dict[str, Any]] = field(default_factory=list)
    lacks_login: bool = False
    # The builder's manifests, if it could not apply the changes. The next call sends the rest.
    manifests: dict[str, dict[str, str]] = field(default_factory=dict)
    kept: list[str] = field(default_factory=list)  # the contexts that it has now, as they were sent
    # These are lists of Pending: for the next call's `tags`, and for `defers_push`.
    untagged: list[dict[str, Any]] = field(default_factory=list)
    pending: list[dict[str, Any]] = field(default_factory=list)
    builds: list[dict[str, Any]] = field(default_factory=list, repr=False)  # for another builder
    layers: list[list[str]] = field(default_factory=list)  # those of this host's earlier images
    is_load_failed: bool = False
    has_forgotten: bool = False
    pushed: bool = False
    log: str = ""
    failure: str = ""
    warnings: list[str] = field(default_factory=list)
