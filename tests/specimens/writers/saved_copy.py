"""Formats 8 and 9: describe a saved copy, which has one text file in place of a task's data."""

import importlib
import sys
from pathlib import Path

TARGET = Path(sys.argv[1], "saved-copy")
copies = importlib.import_module(
    "ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.saved_copies"
)

(TARGET / "files/app/media").mkdir(parents=True)
(TARGET / "files/app/media/1.txt").write_text("one\n")
media = copies.SavedPath("/app/media", 1, 4)
if TARGET.parent.name == "format-8":
    copy = copies.SavedCopy("shop", "web", "t1", "c1", 1, 2, (media,))
    (TARGET / copies.MANIFEST).write_text(copy.to_text())
else:
    cache = copies.SavedPath("/tmp", 1, 8192, is_temporary=True)
    copies.SavedCopy("shop", "web", "t1", "c1", 1, 2, (media, cache), 3, 8196).write(TARGET)
