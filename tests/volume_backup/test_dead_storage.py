"""Storage that blocks whoever touches it. test_program.py shows that other volumes go on."""

from functools import partial

import pytest

from roles.volume_backup.files.swarm_backup import places


def test_storage_that_hangs_is_an_error_and_does_not_block_the_backup(tmp_path, monkeypatch):
    """`stat` blocks, as it does when the NFS server is dead."""

    def with_path(run, command, seconds, environment):
        return run(command, seconds, {**environment, "PATH": f"{tmp_path}:/usr/bin:/bin"})

    (tmp_path / "stat").write_text("#!/bin/sh\nexec sleep 20\n")
    (tmp_path / "stat").chmod(0o755)
    monkeypatch.setattr(places, "run", partial(with_path, places.run))
    with pytest.raises(places.BackupError, match="does not respond: check its storage server"):
        places.look_at(str(tmp_path), 1)
