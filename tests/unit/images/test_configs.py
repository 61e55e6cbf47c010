"""The images that a dry run assumes, because it pulls none."""

from unittest import mock

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.mounts import volume_key
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import configs
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dialect import (
    ImageConfig,
    Notes,
    with_notes,
)

DATA = "/var/lib/postgresql/data"


def document(image, source, target, read=None):
    body = {"image": image, "volumes": [{"type": "volume", "source": source, "target": target}]}
    return with_notes({"services": {"db": body}}, {"db": Notes(image=read)})


@pytest.mark.parametrize(
    ("source", "assumed"),
    [("db", []), (volume_key("db", DATA), [DATA])],
    ids=["the user's mount", "a volume that a release added"],
)
def test_an_unknown_image_has_only_the_volumes_that_releases_added(source, assumed):
    recorded = document("postgres:17", source, DATA, ImageConfig("postgres:17", [DATA]))
    new = document("postgres:18", "db", "/var/lib/postgresql")
    with mock.patch.object(configs, "inspect_image", return_value=None):
        assert configs.read(None, None, new, recorded, pulls=False)["db"].volumes == assumed
