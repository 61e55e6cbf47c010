from dataclasses import dataclass, field
from enum import Enum

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import decode, encode


class Colour(Enum):
    RED = "red"


@dataclass
class Part:
    colour: Colour


@dataclass
class OnController:
    first: Part
    second: Part | None
    others: list[Part] = field(default_factory=list)


@dataclass
class OnNode:
    first: "Part"  # noqa: UP037
    second: "Part | None"  # noqa: UP037
    others: "list[Part]" = field(default_factory=list)  # noqa: UP037


@pytest.mark.parametrize("second", [None, Part(Colour.RED)])
@pytest.mark.parametrize("kind", [OnController, OnNode])
def test_nested_classes_are_decoded_whether_annotations_are_classes_or_text(kind, second):
    whole = kind(Part(Colour.RED), second, [{"colour": "red"}])
    assert decode(kind, encode(whole)) == whole
