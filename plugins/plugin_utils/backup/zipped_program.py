# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pack the program of the role volume_backup for module_utils/backup/archive_dumps.py."""

import base64
import io
import zipfile
from pathlib import Path

FILES = Path(__file__).parents[3] / "roles/volume_backup/files"


def zipped_program() -> str:
    """Return a zip file that Python can run, in Base64."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED, strict_timestamps=False) as archive:
        archive.write(FILES / "launcher.py", "__main__.py")
        for file in sorted(FILES.glob("swarm_backup/*.py")):
            archive.write(file, file.relative_to(FILES))
    return base64.b64encode(content.getvalue()).decode()
