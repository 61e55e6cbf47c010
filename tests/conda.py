"""Install programs from conda-forge for the tests."""

import subprocess
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[1]


def installed(packages):
    """Return the folder with the programs of these packages."""
    script = f'source bin/lib.sh && ensure_conda {packages} && echo "${{PATH##*:}}"'
    return Path(subprocess.check_output(["bash", "-c", script], cwd=PROJECT, text=True).strip())
