"""Format 9: a backup after a failed release, with the note of the release that ran."""

import subprocess
import sys
from pathlib import Path

from tests.volume_backup.test_releases import FAILED, Manager, record

SOURCE = {"commit": "f" * 40, "subject": "Fix the total", "has_edits": False, "sha256": "a" * 64}

with Manager() as node:
    (node.volume("shop_data") / "note").write_text("first\n")
    node.container("shop_data")
    node.install_with_real_key()
    node.records = [record(1, "a", commit="f" * 40, source=SOURCE, files_sha256="b" * 64), FAILED]
    node.run("backup")
    target = Path(sys.argv[1], "release-notes.tar.gz")
    subprocess.run(["tar", "-czf", target, "-C", node.root / "repository", "."], check=True)
