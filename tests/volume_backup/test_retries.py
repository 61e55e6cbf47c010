"""restic 0.17 and later repeat a request that the server has rejected."""

import pytest

from roles.volume_backup.files.swarm_backup.repository import Repository
from roles.volume_backup.files.swarm_backup.system import BackupError

RETRY = "Stat(<config/>) returned error, retrying after 1.2s: Stat: "


def repository_that_prints(response, folder, pause):
    """Return a repository whose restic succeeds in its second try."""
    config = {"environment": {}, "repository": "s3:x", "password": "x", "connect_timeout": 60}
    repository = Repository(config, folder)
    repository.command = [
        "sh",
        "-c",
        'echo "$0" >&2; echo found; exec sleep "$1"',
        RETRY + response,
        pause,
    ]
    return repository


@pytest.mark.parametrize(
    ("response", "cause"),
    [
        ("The request signature we calculated does not match", "The login was rejected"),
        ("The specified bucket does not exist", "There is no repository"),
    ],
)
def test_a_final_response_is_not_waited_out(tmp_path, response, cause):
    with pytest.raises(BackupError, match=cause):
        repository_that_prints(response, tmp_path, "30").read("cat", "config")


def test_a_passing_failure_gets_its_next_try(tmp_path):
    repository = repository_that_prints("connection refused", tmp_path, "1.5")
    assert repository.read("cat", "config") == "found\n"
