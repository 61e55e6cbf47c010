"""The files that earlier versions have written. README.md says how."""

import json
import tarfile
from pathlib import Path

FOLDER = Path(__file__).parent


def path(number, name):
    return FOLDER / f"format-{number}" / name


def loaded(number, name):
    return json.loads(path(number, name).read_text())


def unpacked(number, name, folder):
    with tarfile.open(path(number, name)) as tar:
        tar.extractall(folder, filter="data")
    return folder


def content(folder):
    """Return the texts of a folder's files, and the targets of its links, by their paths."""
    files = [file for file in folder.rglob("*") if file.is_symlink() or file.is_file()]
    return {
        str(file.relative_to(folder)): file.readlink() if file.is_symlink() else file.read_text()
        for file in files
    }
